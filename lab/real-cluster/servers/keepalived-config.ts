// What the keepalived.conf of a real server says about its instances and their timers.
import { blocksOf, parameterUse, parametersOf } from '../../own-cluster/formats/keepalived/syntax.ts';
import type { Block } from '../../own-cluster/model/keepalived.ts';
import { linesOf } from '../../own-cluster/source.ts';
import { advertSecondsOf, defaultMissedAdverts } from '../../software/keepalived/timers.ts';
import { UsageError } from '../../util/errors.ts';

export interface VrrpInstance {
  name: string;
  addresses: string[];
  /** NaN stands for a value that lab cannot work out. */
  timers: Record<'advert_int' | 'down_timer_adverts', number>;
}

export interface KeepalivedConfig {
  instances: VrrpInstance[];
  /** The timers of each vrrp_script, as `<script>.<option>`. */
  scriptTimers: Record<string, number>;
}

/**
 * Returns no instances if the text cannot be read.
 * @param text the file with its includes
 * @param configId the name that a line such as `@web1 priority 150` refers to
 */
export function parseKeepalivedConfig(text: string, configId: string): KeepalivedConfig {
  const blocks = readBlocks(evaluated(text, configId));
  const named = (keyword: string): Block[] => blocks.filter(({ name }) => name === keyword);
  const globals = named('global_defs').flatMap(({ children }) => children);
  const missedAdverts = numberIn(globals, 'vrrp_down_timer_adverts') ?? defaultMissedAdverts;
  return {
    instances: named('vrrp_instance').map((block) => instanceOf(block, missedAdverts)),
    scriptTimers: Object.fromEntries(named('vrrp_script').flatMap(scriptTimersOf)),
  };
}

/** Leaves out the lines for other servers, and replaces parameters with their values. */
function evaluated(text: string, configId: string): string {
  const own = text.replaceAll(/^[ \t]*@(\^?)(\S+)(.*)$/gm, (_, not: string, id: string, rest: string) =>
    (id === configId) === (not === '') ? rest : '',
  );
  const parameters = parametersOf(linesOf({ file: '', text: own }));
  return own
    .replaceAll(/^[ \t]*\$\w+\s*=.*$/gm, '')
    .replaceAll(parameterUse, (use, name: string) => parameters.get(name) ?? use.replaceAll(/[{}]/g, ''));
}

function readBlocks(text: string): Block[] {
  try {
    return blocksOf(linesOf({ file: 'keepalived.conf', text }));
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

function numberIn(options: readonly Block[], name: string): number | undefined {
  const option = options.findLast((each) => each.name === name);
  return option && Number(option.value);
}

function instanceOf({ value, children }: Block, missedAdverts: number): VrrpInstance {
  const lists = children.filter(({ name }) => name.startsWith('virtual_ipaddress'));
  // A parameter with several lines, or a loop, may hide any option.
  const mayHideOptions = children.some(({ name }) => /^[$~\\]/.test(name));
  const usual = (number: number): number => (mayHideOptions ? NaN : number);
  return {
    name: value,
    addresses: lists.flatMap((list) => list.children.map(({ name }) => name.replace(/\/.*/, ''))),
    timers: {
      advert_int: numberIn(children, 'advert_int') ?? usual(advertSecondsOf({})),
      down_timer_adverts: numberIn(children, 'down_timer_adverts') ?? usual(missedAdverts),
    },
  };
}

/** The defaults are those of keepalived.conf(5). */
function scriptTimersOf({ value: script, children }: Block): [string, number][] {
  const interval = numberIn(children, 'interval') ?? 1;
  return Object.entries({ interval, timeout: interval, fall: 1, rise: 1 }).map(([option, usual]) => [
    `${script}.${option}`,
    numberIn(children, option) ?? usual,
  ]);
}

/** Returns the instances that have an address of the service. If none has, any may carry it. */
export function instancesOfService(
  instances: readonly VrrpInstance[],
  addresses: readonly string[],
): readonly VrrpInstance[] {
  const own = instances.filter((each) => each.addresses.some((address) => addresses.includes(address)));
  return own.length > 0 ? own : instances;
}

/** Returns the timers of detection, if these instances agree on them. */
export function vrrpTimersOf(instances: readonly VrrpInstance[]): Record<string, number> {
  const [first, ...others] = instances.map(({ timers }) => timers);
  if (first === undefined) return {};
  const { advert_int: interval, down_timer_adverts: missed } = first;
  const isShared = others.every((each) => each.advert_int === interval && each.down_timer_adverts === missed);
  if (!isShared || !(interval > 0 && missed > 0)) return {};
  return missed === defaultMissedAdverts ? { advert_int: interval } : first;
}
