// The files and the running settings of a server, as lines that can be compared. It does not rely on the checks of
// a plan, so it also finds what those miss.
import { keepalivedData } from '../../software/keepalived/running-data.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { attribute, descendantsOf, type Element } from '../../util/xml/element.ts';
import { parseXml } from '../../util/xml/parse.ts';

const configurationFile =
  /^\/etc\/(?:corosync\/corosync\.conf|drbd|ha\.d\/ha\.cf|ha\.d\/haresources|keepalived\/keepalived\.conf)/;

const runningSettings = [
  'if pgrep -x corosync >/dev/null; then corosync-cmapctl | grep ^runtime.config.totem; fi',
  '[ ! -e /proc/drbd ] || drbdsetup show all',
  'if cl_status hbstatus >/dev/null 2>&1; then',
  '  for name in keepalive deadtime warntime initdead auto_failback; do echo $name $(cl_status hbparameter -p $name); done',
  '  echo dopd $(pgrep -cx dopd)',
  'fi',
  `{ ${keepalivedData}; } 2>/dev/null | grep -E 'VRRP Instance|Advert interval|Preempt' || true`,
].join('\n');

/** @param changed the files that the plan changes */
export function stateCommand(changed: readonly string[]): string {
  const usual =
    '/etc/corosync/corosync.conf /etc/drbd.conf /etc/drbd.d/* /etc/ha.d/ha.cf /etc/ha.d/haresources /etc/keepalived/keepalived.conf';
  const others = changed.filter((path) => !configurationFile.test(path)).map(shellQuote);
  return [
    `grep -sH . ${usual} | sed 's/^/file /'`,
    `for file in ${others.join(' ')}; do [ ! -e "$file" ] || echo "other $file $(stat -Lc %a:%U:%G "$file") $(cksum <"$file")"; done`,
    `{\n${runningSettings}\n} | sed 's/^/running /'`,
    'if pgrep -x pacemakerd >/dev/null; then cibadmin --query --scope configuration; fi',
  ].join('\n');
}

/** Returns the lines of what `stateCommand` has printed, without those that only count versions. */
export function stateOf(output: string): string[] {
  const [lines = '', cib] = `\n${output}`.split(/\n(?=<configuration)/);
  const all = [...lines.split('\n'), ...(cib === undefined ? [] : cibLines(cib))];
  return all
    .map((line) => line.replaceAll(/\s+/g, ' ').trim())
    .filter((line) => line !== '' && !line.includes('config_version'));
}

/** Returns the state of a server that is built with these files, as far as they tell. */
export function stateOfFiles(files: ReadonlyMap<string, string>, cib: string | undefined): string[] {
  const lines = [...files].flatMap(([path, text]) =>
    configurationFile.test(path)
      ? text.split('\n').flatMap((line) => (line === '' ? [] : `file ${path}:${line}`))
      : [],
  );
  return stateOf([...lines, cib ?? ''].join('\n'));
}

/** Returns true for a line that `stateOfFiles` can have too. */
export const isWritten = (line: string): boolean => /^. (?:file|cib) /.test(line);

/** Returns the lines that only `after` has, with a plus, and those that only `before` has, with a minus. */
export function differenceOf(before: readonly string[], after: readonly string[]): string[] {
  const surplus = new Map<string, number>();
  for (const line of after) surplus.set(line, (surplus.get(line) ?? 0) + 1);
  for (const line of before) surplus.set(line, (surplus.get(line) ?? 0) - 1);
  return [...surplus].flatMap(([line, count]) =>
    Array.from({ length: Math.abs(count) }, () => `${count > 0 ? '+' : '-'} ${line}`),
  );
}

/** Pacemaker keeps these up to date itself. */
const ownProperties = /^(?:dc-version|have-watchdog|cluster-(?:infrastructure|name)|last-lrm-refresh)$/;
const resourceTags = ['primitive', 'group', 'clone', 'master'];
/** Each tool spells these defaults out, or not. */
const defaults = new Set(['kind=Mandatory', 'first-action=start', 'then-action=start']);

/** Leaves out the ids that tools make up, empty sets, and the order of everything but the members of a group. */
function cibLines(xml: string): string[] {
  const linesOf = (element: Element, owner: string): string[] => {
    const { tag, attributes, children } = element;
    if (tag === 'nodes' || (tag === 'nvpair' && ownProperties.test(attribute(element, 'name')))) return [];
    const pairs = Object.entries(attributes)
      .map(([name, value]) => `${name}=${value}`)
      .filter((pair) => !pair.startsWith('id=') && !defaults.has(pair))
      .sort();
    const isResource = resourceTags.includes(tag);
    const path = isResource ? attribute(element, 'id') : `${owner} ${tag}`;
    const members =
      tag === 'group' ? descendantsOf(element, 'primitive').map((each) => attribute(each, 'id')) : [];
    const own = isResource || pairs.length > 0 ? [['cib', path, ...pairs, ...members].join(' ')] : [];
    return [...own, ...children.flatMap((child) => linesOf(child, path))];
  };
  return (parseXml(xml)?.children ?? []).flatMap((section) => linesOf(section, ''));
}
