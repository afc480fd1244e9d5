import { z } from 'zod';
import type { Place } from '../source.ts';
import { oneOf, strictShape } from '../../util/input/strict-schema.ts';
import { catalogue, type FindingId } from './catalogue.ts';
import { finding, type AuditFinding } from './finding.ts';

/**
 * An entry of `accept` in lab.yaml. Without `file` or `line`, it accepts the finding in any file or on any
 * line.
 */
export const Acceptance = strictShape({
  id: oneOf(Object.keys(catalogue) as [FindingId, ...FindingId[]]),
  file: z.string().optional(),
  line: z.int().positive().optional(),
  reason: z.string().trim().min(1, 'say why it is acceptable'),
});
export type Acceptance = z.infer<typeof Acceptance>;

export function withAccepted(
  findings: readonly AuditFinding[],
  entries: (Acceptance & { at: Place })[],
): AuditFinding[] {
  const matches = ({ id, file, line }: Acceptance, each: AuditFinding): boolean =>
    each.id === id && (file ?? each.file) === each.file && (line ?? each.line) === each.line;
  const unused = entries.filter((entry) => !findings.some((each) => matches(entry, each)));
  const reasonFor = (each: AuditFinding | undefined): string | undefined =>
    each && entries.find((entry) => matches(entry, each))?.reason;
  return [
    ...findings.map((each) => {
      const { followsFrom } = each;
      const accepted =
        reasonFor(each) ?? reasonFor(followsFrom && findings.find(({ id }) => id === followsFrom));
      return accepted === undefined ? each : { ...each, accepted };
    }),
    ...unused.map(({ id, at }) =>
      finding('unused-accept', 'note', at, {
        message: `This entry for ${id} matches no finding.`,
        consequence: 'It could hide a future finding.',
        remedy: 'Remove it.',
      }),
    ),
  ];
}
