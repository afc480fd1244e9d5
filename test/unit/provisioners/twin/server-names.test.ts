import { expect } from 'chai';
import type { Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin } from './planned-twin.ts';

const keepalivedConf = (priority: number) => `vrrp_instance front {
    interface eth0
    virtual_router_id 7
    priority ${priority}
    virtual_ipaddress {
        192.0.2.100/24
    }
}
`;

describe('the servers of a twin whose configuration names none', function () {
  const tools = storedTools(this, 'twin-server-names');
  const inFolders = (first: string, second: string, more: Files = {}): Files => ({
    [`${first}/keepalived.conf`]: keepalivedConf(110),
    [`${second}/keepalived.conf`]: keepalivedConf(100),
    ...more,
  });
  const hostnames = { 'a/etc/hostname': 'lb1.example.org\n', 'b/etc/hostname': 'lb2.example.org\n' };
  const cases: [what: string, files: Files, first: string, second: string][] = [
    ['get the names of their folders', inFolders('lb1', 'lb2'), 'lb1', 'lb2'],
    ['get the names in their hostname files', inFolders('a', 'b', hostnames), 'lb1', 'lb2'],
    ['are not named like roles', inFolders('active', 'standby'), 'server1', 'server2'],
    [
      'are not named like folders that are no host names',
      inFolders('site a', 'site b'),
      'server1',
      'server2',
    ],
  ];

  for (const [what, files, first, second] of cases)
    it(what, async () => {
      const { file } = await plannedTwin(tools, files);
      expect(file(first, 'keepalived.conf')).to.include('priority 110');
      expect(file(second, 'keepalived.conf')).to.include('priority 100');
    });
});
