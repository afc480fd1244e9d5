import { join, resolve } from 'node:path';
import { Hunt, type Finding } from '../lab/results/hunt.ts';
import { lab, withWorkFolder } from './labs.ts';
import type { BenchRow } from './row.ts';

/** Clusters with known failures. The hunt gets no hints. */
const cases = [
  {
    stack: 'heartbeat-sarge',
    tries: 12,
    causes: [
      'both servers were active',
      'a standby with old data took over',
      'a server booted alone and served its old data',
    ],
  },
  // ClusterLabs/pacemaker pull request 3082.
  { stack: join(import.meta.dirname, 'fence-delay-eats-timeout'), tries: 2, causes: ['fencing failed'] },
];

const Printed = Hunt.omit({ runs: true });

/** The search beside a random one with as many tries. Their reports stay in lab-results/. */
export async function benchHunt(): Promise<BenchRow[]> {
  return await withWorkFolder(async (folder) => {
    const rows: BenchRow[] = [];
    for (const { stack, tries, causes } of cases)
      for (const [search, ...more] of [['guided'], ['random', '--random', '--no-remedy']] as const) {
        const flags = `--seed 7 --tries ${tries} --no-shrink --json`.split(' ');
        const { stdout } = await lab(folder, [
          'hunt',
          stack,
          '--out',
          resolve('lab-results'),
          ...flags,
          ...more,
        ]);
        const hunt = Printed.parse(JSON.parse(stdout));
        const unjudged = hunt.tries.filter(({ outcome }) => outcome.doubt !== undefined).length;
        rows.push({
          what: `${hunt.name}, ${search}`,
          measured: `${hunt.tries.length} tries in ${hunt.seconds} s, ${((3600 * hunt.tries.length) / hunt.seconds).toFixed(0)} an hour; ${unjudged} not judged`,
          goal: '',
          ratio: '',
        });
        for (const cause of new Set([...causes, ...hunt.findings.map(({ harm }) => harm.cause)])) {
          const found = hunt.findings.find(({ harm }) => harm.cause === cause);
          const goal = search === 'guided' && causes.includes(cause) ? 'found' : '';
          rows.push({ what: `  ${cause}`, measured: found ? inWords(found) : 'not found', goal, ratio: '' });
        }
      }
    return rows;
  });
}

function inWords({ firstTry, replay, remedy }: Finding): string {
  return [
    `try ${firstTry}`,
    replay?.isIdentical === true ? 'replayed' : 'NOT replayed',
    ...(remedy ? [`${remedy.setting}: ${remedy.harm?.kind ?? remedy.doubt ?? 'no harm'}`] : []),
  ].join('; ');
}
