import { severities, type Finding } from '../../lab/audit/finding.ts';
import { counted } from '../../lab/util/counted.ts';
import { shellQuote } from '../../lab/util/shell-quote.ts';
import { hanging } from '../shared/terminal-text.ts';

/** @param given the cluster, as the user typed it */
export function auditText(findings: readonly Finding[], given: string, width: number): string {
  const standIns = findings.filter(({ id }) => id === 'stand-in');
  const others = findings.filter(({ id }) => id !== 'stand-in');
  const counts = severities.map((name) =>
    counted(
      others.filter(({ severity }) => severity === name).length,
      name === 'serious' ? 'serious finding' : name,
    ),
  );
  const stack = shellQuote(given.includes('/') ? given : `./${given}`);
  return [
    ...others.flatMap(({ id, severity, file, line, message, consequence, remedy }) => [
      `${file}:${line}: ${severity}: ${id}`,
      ...hanging('  ', `${message} ${consequence}`, width),
      ...hanging('  hint: ', remedy, width),
      '',
    ]),
    ...(standIns.length === 0
      ? []
      : [
          'Stand-ins of the twin',
          ...standIns.flatMap(({ file, line, message }) =>
            hanging('  - ', `${message} (${file}:${line})`, width),
          ),
          '',
        ]),
    counts.join(', '),
    ...(standIns.length === 0 ? [] : [`To measure a failover: lab scenario hard-halt --stack ${stack}`]),
  ].join('\n');
}
