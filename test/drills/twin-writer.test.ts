import { expect } from 'chai';
import { execa } from 'execa';
import { clientProgram } from '../../lab/run/writers/client-program.ts';
import { commitWorkload, postgresAt } from '../../provisioners/twin/services/database-clients.ts';
import { postgresNeeds } from '../needs.ts';
import { inNetwork, ipv4Of } from './network.ts';
import { sqlOn, startPrimary, stopPrimary } from './postgres.ts';

describe("the writer of a twin's database", () => {
  it('has committed each record that it acknowledges, and none once the server has stopped', () =>
    inNetwork(1, postgresNeeds, async (network) => {
      const sql = (text: string) => network.sh(sqlOn(1, text, 'postgres'));
      await startPrimary(network);
      const workload = commitWorkload(postgresAt(ipv4Of(1), 5432, '/usr/bin'), 20, 50);
      const words = ['sv01', '/its-rows', '50', '120', '0', ...(await workload.argumentsFor('/its-rows'))];
      const [program, args, options] = network.onClient(
        'perl',
        '-e',
        clientProgram('commit-writer'),
        ...words,
      );
      const writer = execa(program, args, { ...options, timeout: 150_000 });
      const errors: string[] = [];
      let firstRows = '';
      for await (const line of writer) {
        if (!line.startsWith('S ')) continue;
        errors.push(line.split(' ').at(-1) ?? '');
        if (errors.length === 3) {
          firstRows = await sql('SELECT left(record, 20) FROM its_rows ORDER BY record LIMIT 3;');
          await stopPrimary(network);
        }
        if (line.endsWith('ECONNREFUSED')) writer.stdin.end();
      }
      expect(errors.slice(0, 3)).to.deep.equal(['-', '-', '-']);
      expect(firstRows.split('\n')).to.deep.equal([0, 1, 2].map((n) => `lab1 sv01 000000000${n}`));
      expect(errors.at(-1)).to.equal('ECONNREFUSED');
    }));
});
