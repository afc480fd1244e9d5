# Lets Corosync judge its file. It stops at the first error. What depends on the server is replaced first, and no line moves.
import re

names = {}
text = re.sub(r'(?m)^[ \t]*(logfile|to_logfile|keyfile|state_dir|uid|gid)[ \t]*:.*', '', request['text'])
text = re.sub(r'(?m)^([ \t]*(?:ring\d_addr|memberaddr)[ \t]*:[ \t]*)(?![\d.]+\s*$)([\w.-]+)[ \t]*$',
              lambda found: f'{found[1]}198.18.0.{names.setdefault(found[2], len(names) + 1)}', text)
text = re.sub(r'(nodelist\s*\{.*?\bnode\s*\{[^}]*?\n[ \t]*name[ \t]*:[ \t]*)[^\s]+', lambda found: found[1] + os.uname().nodename, text, 1, re.S)
write('/tmp/corosync.conf', text)
end = run('corosync', '-t', '-c', '/tmp/corosync.conf')
answer({'said': '' if end.returncode == 0 else end.stdout + end.stderr})
