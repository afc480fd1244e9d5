# Turns a configuration of Pacemaker (XML of any age, text of crmsh, or commands of pcs) into today's XML. Also asks crm_verify for
# errors, and the agents and daemons for the options that they know.
import re
from concurrent.futures import ThreadPoolExecutor

cib = '/tmp/cib.xml'
os.environ['CIB_file'] = cib


def from_xml():
    if '<!ENTITY' in request['text']:
        answer({'error': 'a CIB has no entity declarations'})
    try:
        root = ElementTree.fromstring(request['text'].encode())
    except ElementTree.ParseError as error:
        answer({'error': str(error), 'line': error.position[0]})
    configuration = root if root.tag == 'configuration' else root.find('configuration')
    if configuration is None:
        answer({'error': 'it has no element <configuration>'})
    # The schema of a newer Pacemaker is unknown here; most configurations use nothing of it.
    schema = root.get('validate-with', '')
    whole = ElementTree.fromstring(run('cibadmin', '--empty').stdout)
    if os.path.exists(f'/usr/share/pacemaker/{schema}.rng'):
        whole.set('validate-with', schema)
    whole[0] = configuration
    ElementTree.ElementTree(whole).write(cib)
    run('cibadmin', '--upgrade', '--force')


def from_crmsh():
    # A file may have each set of options only once. As commands, further ones add to it.
    sets = re.compile(r'^[ \t]*(property|rsc_defaults|op_defaults)[ \t](?:.*\\\n)*.*', re.MULTILINE)
    seen, commands = set(), []

    def only_first(found):
        if found[1] not in seen:
            seen.add(found[1])
            return found[0]
        commands.append(found[0].replace('\\\n', ' '))
        return ''

    write('/tmp/configuration', sets.sub(only_first, request['text']))
    # Without a commit, whose checks need a cluster.
    write('/tmp/script', '\n'.join(['configure', 'load update /tmp/configuration', *commands, 'save xml /tmp/saved.xml', 'refresh\n']))
    end = run('crm', '--force', '--display=plain', '--file', '/tmp/script')
    if end.returncode != 0 or not os.path.exists('/tmp/saved.xml'):
        answer({'error': end.stdout + end.stderr})
    os.replace('/tmp/saved.xml', cib)
    # The text names no schema. If it only fits that of Pacemaker 1.1, it is upgraded.
    if 'schema validation' in run('crm_verify', '-V', '--xml-file', cib).stderr:
        old = ElementTree.parse(cib)
        old.getroot().set('validate-with', 'pacemaker-2.10')
        old.write('/tmp/old.xml')
        if run('cibadmin', '--upgrade', '--force', CIB_file='/tmp/old.xml').returncode == 0:
            os.replace('/tmp/old.xml', cib)


def from_pcs():
    # Loading pcs takes longer than a command, so it is loaded once.
    from pcs import app
    for command in request['commands']:
        child = os.fork()
        if child == 0:
            output = os.open('/tmp/output', os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
            os.dup2(output, 1)
            os.dup2(output, 2)
            status = 0
            try:
                app.main(['-f', cib, *command['words']])
            except SystemExit as end:
                status = 1 if end.code else 0
            sys.stdout.flush()
            os._exit(status)
        if os.waitpid(child, 0)[1] != 0:
            answer({'error': open('/tmp/output').read(), 'line': command['line']})


def parameters(program, action):
    if not os.access(program, os.X_OK):
        return None
    return re.findall(r'<parameter\s+name="([^"]+)"', run(program, action).stdout)


def agent_parameters(agent):
    if not re.fullmatch(r'ocf:[\w-]+:\w[\w.-]*', agent):
        return None
    return parameters(os.path.join('/usr/lib/ocf/resource.d', *agent.split(':')[1:]), 'meta-data')


write(cib, run('cibadmin', '--empty').stdout)
{'cib': from_xml, 'crmsh': from_crmsh, 'pcs': from_pcs}[request['kind']]()
configuration = ElementTree.parse(cib).find('configuration')
agents = {f"ocf:{each.get('provider')}:{each.get('type')}" for each in configuration.iter() if each.get('class') == 'ocf'}
with ThreadPoolExecutor(4) as pool:
    verified = pool.submit(run, 'crm_verify', '-V', '--xml-file', cib)
    known = dict(zip(agents, pool.map(agent_parameters, agents)))
    properties = [name for daemon in ('schedulerd', 'controld', 'based')
                  for name in parameters(f'/usr/lib/pacemaker/pacemaker-{daemon}', 'metadata')]
answer({'configuration': tree(configuration), 'verified': verified.result().stderr, 'agents': known, 'properties': properties})
