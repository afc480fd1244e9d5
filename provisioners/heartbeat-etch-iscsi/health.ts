import { labToken } from '../../lab/util/lab-token.ts';
import { messageOf } from '../../lab/util/errors.ts';
import { flagSetting, textSetting } from '../../lab/stack/settings.ts';
import type { Health, Settings } from '../../lab/stack.ts';
import { clientsOf, serversOf } from '../../lab/machines/topology.ts';
import { bondFaults, parseBond } from '../parts/guest/bonding.ts';
import { clientsReadEachOther } from '../parts/cluster/clients.ts';
import { condition, tried, unlessWrong } from '../parts/guest/conditions.ts';
import { parseTarget, showTarget, targetFaults } from '../parts/iscsi/iscsi-target.ts';
import { mysqlFaults, mysqlQuery, parseMysql } from '../parts/guest/mysql.ts';
import { parseSections, printFiles, printOutput } from '../parts/guest/sections.ts';
import { serverHealth } from '../parts/cluster/server-health.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import { layout, portal } from './layout.ts';
import { look, viewOf } from './server-state.ts';
import { mysqlOptions, targetOf } from './settings.ts';

interface Look {
  thorough: boolean;
  signal?: AbortSignal;
}

/** Checks the whole cluster. */
export async function health(
  lab: Reachable,
  settings: Settings,
  { thorough, signal }: Look,
): Promise<Health> {
  const servers = await serverHealth(lab, async (server) => viewOf(await look(lab, server, signal)), {
    preferred: layout.preferred,
    failsBack: flagSetting(settings, 'autoFailback'),
  });
  const further = await Promise.all([
    furtherServerHealth(lab, settings, signal),
    Promise.all(clientsOf(lab.topology).map(({ name }) => initiatorHealth(lab, name, settings, signal))),
  ]);
  const all = [...servers, ...further[0], ...further[1].flat()];
  if (!thorough) return all;
  return [
    ...all,
    ...(await clientsReadEachOther(lab, `${layout.nfsMountPoint}/${layout.recordsFolder}`, signal)),
    ...(await clientsWriteTheirDisks(lab, signal)),
  ];
}

/** Bond and MySQL of each server, and the target, which one of them serves. */
async function furtherServerHealth(
  lab: Reachable,
  settings: Settings,
  signal: AbortSignal | undefined,
): Promise<Health> {
  const ha = flagSetting(settings, 'iscsi.ha');
  const command = [
    printFiles({ bond: `/proc/net/bonding/${layout.nic}` }),
    printOutput('target', showTarget),
    printOutput('mysql', mysqlQuery),
  ].join('; ');
  const targets: { name: string; faults: string[] }[] = [];
  const wanted = targetOf(settings);
  const mysql = mysqlOptions(settings);
  const conditions = await Promise.all(
    serversOf(lab.topology).map(async ({ name, bonds = [] }): Promise<Health> => {
      let texts: ReadonlyMap<string, string>;
      try {
        const { stdout } = await lab.machine(name).exec(command, { timeoutMs: 30_000, signal });
        texts = parseSections(stdout);
      } catch (error) {
        return [
          unlessWrong(`${name} reports on its bond, target and MySQL`, `${name} does not respond`, [
            messageOf(error),
          ]),
        ];
      }
      const text = (section: string): string => texts.get(section) ?? '';
      targets.push({ name, faults: targetFaults(parseTarget(text('target')), wanted) });
      return [
        ...bonds.map((bond) =>
          unlessWrong(
            `${name}: ${bond.name} is up with ${bond.slaves.join(', ')}`,
            `${bond.name} of ${name} is degraded`,
            bondFaults(parseBond(text('bond')), bond, textSetting(settings, 'bond.mode')),
          ),
        ),
        unlessWrong(
          `${name}: MySQL runs with ${mysql.isolation}, reachable at ${mysql.bindAddress} only`,
          `MySQL on ${name} does not run as configured`,
          mysqlFaults(parseMysql(text('mysql')), mysql),
        ),
      ];
    }),
  );
  const serving = targets.filter(({ faults }) => faults.length === 0).map(({ name }) => name);
  const [server] = serving;
  const luns = layout.lunNames.join(', ');
  const found = serving.length > 0 ? serving.join(' and ') : inWords(targets);
  const isRight = serving.length === 1 && (ha || server === layout.preferred);
  const problem =
    server === undefined ? `no server serves ${luns}: ${found}` : `${luns} are wrongly served by ${found}`;
  return [...conditions.flat(), condition(`one server serves ${luns}`, found, !isRight && problem)];
}

function inWords(targets: readonly { name: string; faults: readonly string[] }[]): string {
  if (targets.length === 0) return 'no server responds';
  return targets.map(({ name, faults }) => `${name}: ${faults.join(', ')}`).join('; ');
}

/** The kernel's own view of the session, and the file system on the disk. */
async function initiatorHealth(
  lab: Reachable,
  client: string,
  settings: Settings,
  signal: AbortSignal | undefined,
): Promise<Health> {
  const { iqn, address } = portal(flagSetting(settings, 'iscsi.ha'));
  const session = '/sys/class/iscsi_session/session*';
  const command = [
    printOutput('names', `cat ${session}/targetname`),
    printOutput('states', `cat ${session}/state`),
    printOutput('addresses', 'cat /sys/class/iscsi_connection/connection*/persistent_address'),
    printFiles({ mounts: '/proc/mounts' }),
  ].join('; ');
  const what = {
    session: `${client} is logged in at ${address}`,
    mount: `${client} has mounted the file system on its LUN`,
  };
  try {
    const { stdout } = await lab.machine(client).exec(command, { timeoutMs: 30_000, signal });
    const texts = parseSections(stdout);
    const words = (section: string): string => (texts.get(section) ?? '').trim().replaceAll('\n', ', ');
    const found = `${words('names')} at ${words('addresses')}: ${words('states')}`;
    const mounted = (texts.get('mounts') ?? '')
      .split('\n')
      .find((line) => line.includes(` ${layout.clientMountPoint} ext4 `));
    const mount = mounted ?? `nothing at ${layout.clientMountPoint}`;
    return [
      condition(
        what.session,
        found,
        found !== `${iqn} at ${address}: LOGGED_IN` && `${client} is not logged in at ${address}: ${found}`,
      ),
      condition(
        what.mount,
        mount,
        !/ ext4 rw\b/.test(mount) && `${client} has no writable file system on its LUN: ${mount}`,
      ),
    ];
  } catch (error) {
    return [what.session, what.mount].map((each) =>
      unlessWrong(each, `${client} does not respond`, [messageOf(error)]),
    );
  }
}

/** Each client writes to its disk, and reads from it what it wrote, not from its own memory. */
async function clientsWriteTheirDisks(lab: Reachable, signal: AbortSignal | undefined): Promise<Health> {
  const token = labToken('health', 16);
  const path = `${layout.clientMountPoint}/.health`;
  return await Promise.all(
    clientsOf(lab.topology).map(({ name }) =>
      tried(`${name} can write to its LUN and read it back`, `${name} cannot use its LUN`, async () => {
        const { stdout } = await lab
          .machine(name)
          .exec(
            `echo ${token} > ${path} && sync ${path} && echo 3 > /proc/sys/vm/drop_caches && cat ${path}`,
            { timeoutMs: 90_000, signal },
          );
        return stdout.trim() === token ? [] : ['it read something else'];
      }),
    ),
  );
}
