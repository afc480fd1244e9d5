import type { Configuration } from '../../cluster.ts';
import { sectionsOf } from '../../model/corosync.ts';
import { corosyncOf } from '../../nodes.ts';
import { checkCommand } from '../../../software/corosync/reload.ts';
import { furtherTokenMsOf } from '../../../software/corosync/timers.ts';
import { linkOptionsOf } from '../../formats/corosync/links.ts';
import type { Command } from '../change.ts';
import type { CorosyncEdit } from '../../formats/edit.ts';
import { valuesOf } from '../edits/tunables.ts';

const timers = ['token', 'consensus', 'token_coefficient'];

/** Returns the command that compares the running timers with the patched file; none if the edits leave them alone. */
export function corosyncCheck(configuration: Configuration, edits: readonly CorosyncEdit[]): Command[] {
  const changed = edits.filter(({ section, name }) => section === 'totem' && timers.includes(name));
  if (changed.length === 0) return [];
  const settings = {
    ...valuesOf(configuration),
    ...Object.fromEntries(changed.map(({ name, value }) => [name, Number(value)])),
  };
  const nodeCount = sectionsOf(corosyncOf(configuration), 'nodelist.node').length;
  const command = checkCommand(settings, {
    furtherTokenMs: furtherTokenMsOf(nodeCount, settings),
    links: linkOptionsOf(configuration),
  });
  const why =
    "Check the running timers. If this prints WRONG, compare that server's file with the patch, and reload again.";
  return [{ on: 'every server', command, restarts: null, why }];
}
