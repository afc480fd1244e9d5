# Lets keepalived judge its file. With --config-test it runs no script, and changes no interface.

# The sandbox has none of the server's interfaces. With dynamic_interfaces, keepalived accepts any name.
preamble = 'global_defs {\ndynamic_interfaces\n}\n'
write('/tmp/keepalived.conf', preamble + request['text'])
end = run('keepalived', '--config-test', '--use-file', '/tmp/keepalived.conf')
said = []
# Each of keepalived's four parsers repeats the messages about the top level.
for message in dict.fromkeys(end.stderr.split('\n')):
    found = re.match(r'\((?:\S+: )?Line (\d+)\) (.*)', message)
    if found:
        said.append({'line': int(found[1]) - preamble.count('\n'), 'text': found[2]})
    elif message:
        said.append({'text': message})
answer({'status': end.returncode, 'said': said})
