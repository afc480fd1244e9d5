import { expect } from 'chai';
import { edited, filesOf } from '../../../own-clusters/files.ts';
import { check, conf, front, pair, tracks } from '../../audit/keepalived-files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin } from './planned-twin.ts';

describe("a twin's copy of a check of keepalived", function () {
  const tools = storedTools(this, 'twin-checks');
  const debian = 'PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"';
  const redHat = 'PRETTY_NAME="Rocky Linux 9.4"';

  for (const [command, versions, expected] of [
    ['/usr/bin/pgrep haproxy || exit 1', debian, '/bin/false'],
    ['/usr/bin/pgrep haproxy', debian, '/bin/true'],
    ['/usr/bin/pgrep nginx', debian, '/usr/bin/pgrep nginx'],
    ['/usr/bin/pidof nginx', debian, '/bin/false'],
    ['/usr/bin/pidof nginx', redHat, "/bin/bash -c '/usr/bin/pidof nginx'"],
    ['pgrep nginx || exit 1', 'keepalived-1.3.5', "/bin/bash -c 'pgrep nginx || exit 1'"],
  ] as const)
    it(`is ${expected} for ${command} with ${versions}`, async () => {
      // Without a weight, no server could become master, and there would be no twin.
      const check = `"${command}"\n    weight -5`;
      const files = edited(
        filesOf('all-keepalived'),
        'keepalived.conf',
        '"/etc/keepalived/mail-up.sh"',
        check,
      );
      const { file } = await plannedTwin(tools, { ...files, 'packages.txt': `${versions}\n` });
      expect(file('yew', 'keepalived.conf')).to.include(`script "${expected}"`);
    });

  for (const [script, expected] of [
    ['pgrep -x haproxy >/dev/null', '/usr/bin/pgrep -f [r]ecord-server'],
    ['pgrep -x haproxy >/dev/null; echo $?', '/bin/true'],
    ['pgrep -x haproxy &>/dev/null', '/bin/true'],
    ['exit 1', '/bin/false'],
  ] as const)
    it(`is ${expected} for a proxy's script with ${script}`, async () => {
      const files = pair((priority) =>
        conf(check(-20, 'web', '/etc/keepalived/web.sh'), front(priority, tracks('web'))),
      );
      const { file } = await plannedTwin(tools, { ...files, 'web.sh': `#!/bin/sh\n${script}\n` });
      expect(file('yew', 'keepalived.conf')).to.include(`script "${expected}"`);
    });
});
