// The steps that save the files of a stage, and put them back.
import { everyServer, type PlanStage } from '../../results/change-plan.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { anyOf, type Step } from './part.ts';

/** A server may be fenced soon. This leaves the disks of the service alone, unless sync is too old for that. */
const flush = 'sync -f /etc /usr /var 2>/dev/null || sync';

/** Returns the call of a function of functions/files.sh. */
const callOf = (name: string, backup: string, files: readonly string[]): string =>
  [name, backup, ...files.map(shellQuote)].join(' ');

export const hasBegun = (backup: string): string => `has_begun ${backup}`;

/** @param further commands that save more in the folder */
export function backupStep({ on, backup, files }: PlanStage, further: readonly string[]): Step {
  return {
    title: 'Make a backup',
    on,
    command: [callOf('back_up', backup, files), ...further, `touch ${backup}/saved`].join('\n'),
    check: hasBegun(backup),
  };
}

export function doneStep({ on, backup, files }: PlanStage): Step {
  return {
    title: 'Note that the stage is done',
    on,
    command: [callOf('note_files', backup, files), `touch ${backup}/done`, flush].join('\n'),
    check: `test -e ${backup}/done`,
  };
}

/** It holds before the stage, and wherever the stage or its undo has stopped. */
export function filesAreOurs({ on, backup }: PlanStage, files: readonly string[]): Step {
  return {
    title: 'Nobody else has changed the files of the stage since it began',
    on,
    command: callOf('are_ours', backup, files),
    why: `The undo would discard that later change. Save it, and copy the file back from ${backup}.`,
  };
}

/** Limits a condition to the time before the stage edits these files. From then on, `filesAreOurs` takes its place. */
export function untilEdited<Need extends { command: string }>(
  backup: string,
  files: readonly string[],
  need: Need,
): Need {
  return { ...need, command: anyOf(callOf('are_edited', backup, files), need.command) };
}

export function notDoneStep({ on, backup }: PlanStage): Step {
  return {
    title: 'Note that the stage is being undone',
    on,
    command: `rm -f ${backup}/done`,
    check: `test ! -e ${backup}/done`,
  };
}

/** The next attempt makes a new backup. */
export function setAsideStep({ on, backup }: PlanStage): Step {
  return {
    title: 'Set the backup aside',
    on,
    command: `mv -T ${backup} "$(mktemp -d "${backup}.undone-$(date +%s)-XXX")"\n${flush}`,
    check: `test ! -e ${backup}`,
  };
}

export function restoreStep(backup: string, files: readonly string[], on = everyServer): Step {
  return {
    title: `Restore ${files.length > 2 ? `${files.length} files` : files.join(' and ')}`,
    on,
    command: callOf('restore', backup, files),
    check: callOf('are_original', backup, files),
  };
}
