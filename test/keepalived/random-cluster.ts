// Seeded random configurations of keepalived. A seed always gives the same files.
import { seededRandom } from '../../lab/util/seeded-random.ts';

export interface RandomCluster {
  /** The keepalived.conf of each server. */
  files: Map<string, string>;
  /** No timer of these servers runs for longer. */
  longestTimerMs: number;
}

export const interfaces = ['eth0', 'eth1', 'eth2'];
/** The clients have a network of their own, which never fails. */
export const clientNetwork = interfaces.length;
export const checks = ['web', 'disk'];
const serverNames = ['ash', 'elm', 'yew'];

export const addressOf = (server: string, network: number): string =>
  `10.0.${network}.${serverNames.indexOf(server) + 11}`;

/** A check succeeds while this file exists. */
export const healthFile = (server: string, check: string): string => `/run/${server}/${check}`;

/** With these words after it, a check always fails. */
export const forShell = '|| exit 1';

export class Dice {
  readonly #seed: string;
  #throws = 0;

  constructor(seed: string) {
    this.#seed = seed;
  }

  /** Returns a number from 0 up to, but not including, 1. */
  next(): number {
    this.#throws += 1;
    return seededRandom(this.#throws, this.#seed);
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.next() * choices.length)] as T;
  }

  shuffled<T>(items: readonly T[]): T[] {
    const ranked = items.map((item) => ({ item, rank: this.next() }));
    return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
  }
}

/**
 * Weights and the gaps between priorities coincide often, so that there are ties. 250 and 5 reach the limits.
 */
const priorities = [5, 90, 90, 98, 100, 100, 102, 110, 110, 120, 150, 250];
const weights = [0, 0, 0, 2, 10, 20, -2, -10, -20, -60, -200];
const shortAdvertSeconds = 0.25;
const preemptDelaySeconds = 1;

/** The choices for one server's file. */
interface Draft {
  server: string;
  servers: readonly string[];
  version: 2 | 3;
  /** Returns the same numbers on every server. */
  common: Dice;
  own: Dice;
  /** Decides who accepts clients, and which checks need a shell. It is the same on every server. */
  atRunTime: Dice;
}

/** Makes a choice that the servers share, except that now and then one of them deviates. */
function mostlyShared<T>({ common, own }: Draft, choose: (dice: Dice) => T): T {
  const shared = choose(common);
  return own.chance(0.1) ? choose(own) : shared;
}

const sometimes = (draft: Draft, probability: number): boolean =>
  mostlyShared(draft, (dice) => dice.chance(probability));
const isMistaken = ({ own }: Draft): boolean => own.chance(0.015);
const onlyIf = (condition: boolean, ...lines: string[]): string[] => (condition ? lines : []);
const block = (header: string, lines: readonly string[]): string[] =>
  onlyIf(lines.length > 0, `${header} {`, ...lines.map((line) => `  ${line}`), '}');

export function randomCluster(seed: number): RandomCluster {
  const dice = new Dice(`cluster ${seed}`);
  const servers = serverNames.slice(0, dice.chance(0.35) ? 3 : 2);
  // Version 2 has no intervals below a second, so it takes longer.
  const version = dice.chance(0.15) ? 2 : 3;
  const fileOf = (server: string): string => {
    const common = new Dice(`common ${seed}`);
    const atRunTime = new Dice(`run time ${seed}`);
    return configuration({ server, servers, version, common, atRunTime, own: new Dice(`${server} ${seed}`) });
  };
  const files = new Map(servers.map((server) => [server, fileOf(server)]));
  const text = [...files.values()].join('');
  const advertSeconds = Math.max(
    ...[...text.matchAll(/advert_int (\S+)/g)].map(([, value]) => Number(value)),
  );
  const delaySeconds = text.includes('preempt_delay') ? preemptDelaySeconds : 0;
  return { files, longestTimerMs: (4 * advertSeconds + delaySeconds) * 1000 };
}

function configuration(draft: Draft): string {
  const { common, own, version } = draft;
  const names = ['ONE', 'TWO', 'THREE'].slice(0, common.pick([1, 1, 2, 2, 2, 3]));
  const definitions = checks.map((check) => checkBlock(draft, check));
  const lateCount = own.chance(0.04) ? 1 : 0;
  const lines = [
    ...definitions.slice(lateCount).flat(),
    ...onlyIf(names.length > 1, ...syncGroup(draft, names.slice(0, common.pick([2, 3])))),
    ...names.flatMap((name, n) => instance(draft, name, n)),
    ...definitions.slice(0, lateCount).flat(),
  ];
  // keepalived refuses unicast in strict mode.
  const isStrict = draft.atRunTime.chance(0.25) && !lines.some((line) => line.includes('unicast_peer'));
  const globals = [`vrrp_version ${version}`, 'script_user root', ...onlyIf(isStrict, 'vrrp_strict')];
  return `${[...block('global_defs', globals), ...lines].join('\n')}\n`;
}

function checkBlock(draft: Draft, check: string): string[] {
  const rest = draft.atRunTime.chance(0.05) ? ` ${forShell}` : '';
  return block(`vrrp_script ${check}`, [
    `script "/usr/bin/test -e ${healthFile(draft.server, check)}${rest}"`,
    'interval 1',
    'timeout 30',
    `weight ${mostlyShared(draft, (dice) => dice.pick(weights))}`,
  ]);
}

function syncGroup(draft: Draft, members: readonly string[]): string[] {
  const lines = [
    ...block('group', members),
    ...onlyIf(sometimes(draft, 0.4), 'sync_group_tracking_weight'),
    ...tracking(draft, 0.2),
  ];
  return onlyIf(sometimes(draft, 0.6), ...block('vrrp_sync_group ALL', lines));
}

function tracking(draft: Draft, probability: number): string[] {
  const entry = (name: string, chance: number): string[] => {
    const weight = mostlyShared(draft, (dice) => dice.pick(weights));
    const line = sometimes(draft, 0.4) ? `${name} weight ${weight}` : name;
    return onlyIf(sometimes(draft, chance), line);
  };
  return [
    ...block(
      'track_script',
      checks.flatMap((check) => entry(check, probability)),
    ),
    ...block(
      'track_interface',
      interfaces.flatMap((name) => entry(name, probability / 3)),
    ),
  ];
}

function instance(draft: Draft, name: string, n: number): string[] {
  const { common, own, version } = draft;
  const network = common.pick([0, 0, 1]);
  const device = common.chance(0.15) ? ' dev eth2' : '';
  const hasPassword = common.chance(0.5) !== isMistaken(draft);
  const version2Seconds = isMistaken(draft) ? 2 : 1;
  return block(`vrrp_instance ${name}`, [
    `state ${own.chance(0.25) ? 'MASTER' : 'BACKUP'}`,
    `interface eth${network}`,
    `virtual_router_id ${n + (isMistaken(draft) ? 61 : 51)}`,
    ...onlyIf(!own.chance(0.04), `priority ${own.chance(0.02) ? 255 : own.pick(priorities)}`),
    `advert_int ${version === 2 ? version2Seconds : shortAdvertSeconds}`,
    ...onlyIf(sometimes(draft, 0.3), 'nopreempt'),
    ...onlyIf(sometimes(draft, 0.1), `preempt_delay ${preemptDelaySeconds}`),
    ...onlyIf(sometimes(draft, 0.06), 'dont_track_primary'),
    ...onlyIf(hasPassword, ...block('authentication', ['auth_type PASS', 'auth_pass example'])),
    ...onlyIf(draft.atRunTime.chance(0.3), draft.atRunTime.pick(['accept', 'no_accept', 'strict_mode off'])),
    ...unicast(draft, network),
    ...block('virtual_ipaddress', [
      `192.0.2.${n + 1}/32${device}`,
      ...onlyIf(isMistaken(draft), `192.0.2.${n + 11}/32`),
    ]),
    ...tracking(draft, 0.55),
  ]);
}

function unicast(draft: Draft, network: number): string[] {
  const { server, servers, common, own } = draft;
  const isUnicast = common.chance(0.4) !== isMistaken(draft);
  const listsItself = common.chance(0.1);
  const peers = servers
    .filter((each) => each !== server || listsItself)
    .map((each) => (own.chance(0.07) ? `10.0.${network}.99` : addressOf(each, network)));
  return onlyIf(
    isUnicast,
    `unicast_src_ip ${addressOf(server, network)}`,
    ...onlyIf(common.chance(0.2), 'check_unicast_src'),
    ...block('unicast_peer', [...new Set(peers)]),
  );
}
