# Reads a configuration of DRBD with the drbdadm of 8.4 and that of 9. Neither accepts all that the other does.
write('/tmp/drbd.conf', request['text'])


def dump(program, version):
    end = run(program, '-c', '/tmp/drbd.conf', 'dump-xml', 'all', __DRBD_NODE__=request['host'],
              DRBD_DRIVER_VERSION_OVERRIDE=version, DRBD_DONT_WARN_ON_VERSION_MISMATCH='1')
    if end.returncode != 0:
        return {'error': end.stderr}
    try:
        return {'config': tree(ElementTree.fromstring(end.stdout))}
    except ElementTree.ParseError as error:
        return {'error': f'its output is not XML: {error}'}


answer({'8.4': dump('/lib/drbd/drbdadm-84', '8.4.11'), '9': dump('drbdadm', '9.2.0')})
