import type { Health, Settings } from '../../lab/stack.ts';
import { flagSetting, textSetting } from '../../lab/stack/settings.ts';
import type { Reachable } from '../model/cluster-model.ts';
import { queryServers, serverNames } from '../model/server-state.ts';
import { bondProblems } from '../parts/guest/bonding.ts';
import { condition, conditionFromProblems } from '../parts/guest/conditions.ts';
import { mysqlProblems, mysqlQuery } from '../parts/guest/mysql.ts';
import { showTarget, targetProblems } from '../parts/iscsi/iscsi-target.ts';
import { layout } from './layout.ts';
import { mysqlOptions, targetOf } from './settings.ts';

/** Checks the bond and MySQL on each server, and that exactly one server serves the iSCSI target. */
export async function serverHealth(
  lab: Reachable,
  settings: Settings,
  signal?: AbortSignal,
): Promise<Health> {
  const commands = { bond: `cat /proc/net/bonding/${layout.nic}`, target: showTarget, mysql: mysqlQuery };
  const answers = await queryServers(lab, serverNames(lab), () => [{ commands }], signal);
  const mysql = mysqlOptions(settings);
  const conditions = answers.flatMap((answer): Health => {
    const { server } = answer;
    if ('error' in answer)
      return [
        conditionFromProblems(
          `${server} reports on its bond, target and MySQL`,
          `${server} does not respond`,
          [answer.error],
        ),
      ];
    return [
      ...(lab.topology.nodes.find(({ name }) => name === server)?.bonds ?? []).map((bond) =>
        conditionFromProblems(
          `${server}: ${bond.name} is up with ${bond.slaves.join(', ')}`,
          `${bond.name} of ${server} is degraded`,
          bondProblems(answer.output('bond'), bond, textSetting(settings, 'bond.mode')),
        ),
      ),
      conditionFromProblems(
        `${server}: MySQL runs with ${mysql.isolation}, reachable at ${mysql.bindAddress} only`,
        `MySQL on ${server} does not run as configured`,
        mysqlProblems(answer.output('mysql'), mysql),
      ),
    ];
  });
  const targets = answers.map((answer) => ({
    server: answer.server,
    problems: 'error' in answer ? ['no answer'] : targetProblems(answer.output('target'), targetOf(settings)),
  }));
  const serving = targets.filter(({ problems }) => problems.length === 0).map(({ server }) => server);
  const luns = layout.lunNames.join(', ');
  const found =
    serving.join(' and ') ||
    targets.map(({ server, problems }) => `${server}: ${problems.join(', ')}`).join('; ');
  const isRight =
    serving.length === 1 && (flagSetting(settings, 'iscsi.ha') || serving[0] === layout.preferred);
  const problem =
    serving.length === 0
      ? `no server serves ${luns}: ${found}`
      : `unexpectedly, ${luns} are served by ${found}`;
  return [...conditions, condition(`one server serves ${luns}`, found, !isRight && problem)];
}
