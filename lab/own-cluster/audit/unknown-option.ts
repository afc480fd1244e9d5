import { closest, distance } from 'fastest-levenshtein';
import { kindOf } from '../resources.ts';
import type { Option } from '../source.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import {
  corosyncKeys,
  fenceParameters,
  haCfDirectives,
  metaAttributes,
  operationAttributes,
  otherProperties,
} from './known-options.ts';
import { hasPlaceholder } from '../input/placeholders.ts';

/** Finds misspelt options. A name that resembles no known one is accepted: it may be user-defined or from another version. */
export const unknownOption: Rule = ({ cib, corosync, haCf = [] }) => {
  const resources = cib?.resources ?? [];
  const corosyncNames = [
    ...(corosync?.options ?? []),
    ...(corosync?.sections ?? []).map(({ path, at }) => ({ name: path, at })),
  ].map(({ name, at }) => ({ name: name.replace(/.*\./, ''), at }));
  return [
    ...misspelt(haCf, haCfDirectives, 'heartbeat').map((each): AuditFinding => ({
      ...each,
      severity: 'serious',
      consequence: 'heartbeat does not start.',
    })),
    ...misspelt(corosyncNames, corosyncKeys, 'Corosync'),
    ...(corosync?.invalidLines ?? []).map(({ text, at }) =>
      finding('unknown-option', 'warning', at, {
        message: `'${text}' is not an option, because it has no colon.`,
        consequence: 'Corosync 1 and 2 skip the line; Corosync 3 does not start.',
        remedy: `Did you mean '${text.replace(/^[\w-]+\s*=?\s*/, (name) => `${closest(name, corosyncKeys)}: `)}'?`,
      }),
    ),
    ...misspelt(cib?.properties ?? [], [...(cib?.knownProperties ?? []), ...otherProperties], 'Pacemaker'),
    ...misspelt(
      [
        ...(cib?.defaults ?? []),
        ...resources.flatMap((each) => [each, ...each.parents]).flatMap(({ meta }) => meta),
      ],
      metaAttributes,
      'Pacemaker',
    ),
    ...misspelt(
      [...(cib?.operationDefaults ?? []), ...resources.flatMap(({ operations }) => operations.flat())],
      operationAttributes,
      'Pacemaker',
    ),
    ...resources.flatMap((each) =>
      misspelt(
        each.params,
        kindOf(each) === 'fence' ? fenceParameters : (cib?.knownParams[each.agent] ?? []),
        each.type,
      ),
    ),
  ];
};

function misspelt(
  options: readonly Pick<Option, 'name' | 'at'>[],
  known: readonly string[],
  program: string,
): AuditFinding[] {
  return options.flatMap(({ name, at }) => {
    if (known.length === 0 || known.includes(name) || hasPlaceholder(name)) return [];
    const suggestion = closest(name.toLowerCase(), known);
    const maxTypos = name.length < 5 ? 1 : 2;
    if (distance(name.toLowerCase(), suggestion) > maxTypos) return [];
    return finding('unknown-option', 'warning', at, {
      message: `${program} has no option ${name}; did you mean ${suggestion}?`,
      consequence: 'It is ignored, as if you had not set it.',
      remedy: `Write ${suggestion}.`,
    });
  });
}
