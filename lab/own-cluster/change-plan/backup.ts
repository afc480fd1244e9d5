// The steps that save the files of a stage, and put them back.
import { everyServer, type PlanStage } from '../../results/change-plan.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { anyOf, type Step } from './part.ts';

/** A server may be fenced soon. This leaves the disks of the service alone, unless sync is too old for that. */
const flush = 'sync -f /etc /usr /var 2>/dev/null || sync';

const wordsOf = (files: readonly string[]): string => files.map(shellQuote).join(' ');

/** @param further commands that save more in the folder */
export function backupStep({ on, backup, files }: PlanStage, further: readonly string[]): Step {
  const copyFiles = [
    `for file in ${wordsOf(files)}; do`,
    '  [ -e "$file" ] || continue',
    `  mkdir -p "$(dirname "${backup}$file")"`,
    `  cp -pL "$file" "${backup}$file"`,
    'done',
  ];
  return {
    title: 'Make a backup',
    on,
    command: [
      `mkdir -p -m 700 ${backup}`,
      ...(files.length === 0 ? [] : copyFiles),
      ...further,
      `touch ${backup}/saved`,
    ].join('\n'),
    check: `test -e ${backup}/saved`,
  };
}

/** The checksums let the undo notice what others have changed since. */
export function doneStep({ on, backup, files }: PlanStage): Step {
  const sums = [
    `for file in ${wordsOf(files)}; do`,
    '  [ ! -e "$file" ] || sha256sum "$file"',
    `done >${backup}/sums`,
  ];
  return {
    title: 'Note that the stage is done',
    on,
    command: [...(files.length === 0 ? [] : sums), `touch ${backup}/done`, flush].join('\n'),
    check: `test -e ${backup}/done`,
  };
}

export function unchangedSince({ on, backup }: PlanStage): Step {
  return {
    title: 'The files are as the stage has left them',
    on,
    command: `test ! -s ${backup}/sums || sha256sum --quiet -c ${backup}/sums`,
    why: `The undo would discard that later change. Take it back first, or delete its line in ${backup}/sums to discard it.`,
  };
}

export function notDoneStep({ on, backup }: PlanStage): Step {
  return {
    title: 'Note that the stage is being undone',
    on,
    command: `rm -f ${backup}/done ${backup}/sums`,
    check: `test ! -e ${backup}/done && test ! -e ${backup}/sums`,
  };
}

/** The next attempt makes a new backup. */
export function setAsideStep({ on, backup }: PlanStage): Step {
  return {
    title: 'Set the backup aside',
    on,
    command: `mv ${backup} "${backup}.undone-$(date +%s)"\n${flush}`,
    check: `test ! -e ${backup}`,
  };
}

/** Puts files back as they were, and removes those that did not exist. A program may be running from one. */
export function restoreStep(backup: string, files: readonly string[], on = everyServer): Step {
  const facts = (file: string): string => `"$(stat -Lc %a:%u:%g ${file} && cksum <${file})"`;
  const isRestored = [
    `(for file in ${wordsOf(files)}; do`,
    `  test ${facts('"$file"')} = ${facts(`"${backup}$file"`)} || exit 1`,
    'done) 2>/dev/null',
  ];
  return {
    title: `Restore ${files.length > 2 ? `${files.length} files` : files.join(' and ')}`,
    on,
    command: [
      `test -e ${backup}/saved`,
      `for file in ${wordsOf(files)}; do`,
      `  if [ -e "${backup}$file" ]; then`,
      '    real=$(readlink -f "$file")',
      `    cp -p "${backup}$file" "$real.lab"`,
      '    mv "$real.lab" "$real"',
      '  else rm -f "$file"; fi',
      'done',
    ].join('\n'),
    check: anyOf(`test ! -e ${backup}/saved`, isRestored.join('\n')),
  };
}
