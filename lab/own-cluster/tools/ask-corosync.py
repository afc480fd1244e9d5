# Lets Corosync judge its file. It stops at the first error. What depends on the server is replaced first, and no line moves.

names = {}
text = re.sub(r'(?m)^[ \t]*(logfile|to_logfile|key|keyfile|state_dir|uid|gid)[ \t]*:.*', '', request['text'])
text = re.sub(r'(?m)^([ \t]*(?:ring\d_addr|memberaddr)[ \t]*:[ \t]*)(?![\d.]+\s*$)([\w.-]+)[ \t]*$',
              lambda found: f'{found[1]}198.18.0.{names.setdefault(found[2], len(names) + 1)}', text)
text = re.sub(r'(nodelist\s*\{.*?\bnode\s*\{[^}]*?\n[ \t]*name[ \t]*:[ \t]*)[^\s]+', lambda found: found[1] + os.uname().nodename, text, 1, re.S)
# Without a key, Corosync would give up before most of its checks.
write('/tmp/authkey', 'x' * 256)
key = '\ntotem {\nkeyfile: /tmp/authkey\n}\n' if text.count('{') == text.count('}') else ''
write('/tmp/corosync.conf', text + key)
end = run('corosync', '-t', '-c', '/tmp/corosync.conf')
said = '' if end.returncode == 0 else end.stdout + end.stderr
# Corosync looks at its quorum options only when it starts. So it starts with them and the votes, alone in the sandbox.
text = re.sub(r'#.*', '', text)
quorum = re.search(r'\bquorum\s*\{(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*\}', text)
if quorum and 'corosync_votequorum' in quorum[0]:
    votes = [re.findall(r'quorum_votes.*', node) for node in re.findall(r'\bnode\s*\{[^}]*', text)] or [[]]
    lines = ['totem {', 'version: 2', 'cluster_name: lab', '}', 'system {', 'allow_knet_handle_fallback: yes', '}', 'nodelist {']
    for n, own in enumerate(votes, 1):
        lines += ['node {', f'name: {os.uname().nodename if n == 1 else n}', f'nodeid: {n}', f'ring0_addr: 127.0.0.{n}', *own, '}']
    write('/tmp/quorum.conf', '\n'.join([*lines, '}', quorum[0], '']))
    daemon = subprocess.Popen(['timeout', '60', 'corosync', '-f', '-c', '/tmp/quorum.conf'], stderr=subprocess.PIPE, text=True)
    said += next((line for line in daemon.stderr if re.search('configuration error|loaded: corosync cluster quorum', line)), '')
    daemon.terminate()
answer({'said': said})
