import { lacksReplicas } from '../../../lab/results/cluster/twin-facts.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { folded, list, note, paragraph, section } from '../../document/blocks.ts';
import type { Content, Text } from '../../document/model.ts';
import { numeric, table, tableOf } from '../../document/table.ts';
import { at, verdictBadge } from '../../document/text.ts';
import { moment } from '../../shared/figures.ts';

/** The checks that passed. The head of the page lists the others. */
export function checkSection({ checks }: RunRecord): Content {
  const rows = checks.filter(({ verdict }) => verdict === 'pass').map(({ name, message }) => [name, message]);
  const passed = table('Checks that passed', ['Check', 'Found'], rows);
  const content =
    checks.length === 0
      ? note('No check was run.')
      : folded(`${counted(rows.length, 'check')} passed`, passed);
  return section('Checks', content, { id: 'checks' });
}

export function faultSection({ faults }: RunRecord): Content {
  const when = (ms: number | null): Text => (ms === null ? 'never' : at(ms, moment(ms)));
  const content = tableOf('Faults', faults, [
    ['Fault', ({ name }) => name],
    ['Node', ({ node }) => node],
    [numeric('Injected'), ({ injectedMs }) => when(injectedMs)],
    [numeric('Proven'), ({ provenMs }) => when(provenMs)],
    [numeric('Healed'), ({ healedMs }) => when(healedMs)],
    ['Proof', ({ proof }) => (proof.length === 0 ? 'none' : list(proof))],
  ]);
  return section('Faults', content, { id: 'faults' });
}

export function finalSection({ final, twin, kind }: RunRecord): Content {
  if (kind !== 'built') return [];
  const content = final === null ? note('The final state was not read.') : finalState(final, twin);
  return section('Final state', content, { id: 'final' });
}

function finalState(final: NonNullable<RunRecord['final']>, twin: RunRecord['twin']): Content {
  const { active, expectedActive, health, replicas } = final;
  const badgeOf = (ok: boolean): Text => verdictBadge(ok ? 'pass' : 'fail');
  const rows = health.map((each) => [each.what, badgeOf(each.ok), each.problem ?? each.found]);
  if (replicas !== null)
    rows.push([`replicas identical (${replicas.method})`, badgeOf(replicas.identical), replicas.found]);
  else if (lacksReplicas(twin)) rows.push(['replicas compared', '', 'there are no replicas']);
  else rows.push(['replicas compared', verdictBadge('unknown'), 'the replicas were not compared']);
  return [
    paragraph(`Service on ${active.join(' and ') || 'no node'}, expected on ${expectedActive}.`),
    table('Health at the end', ['Condition', 'Verdict', 'Found'], rows, { look: 'stacked' }),
  ];
}
