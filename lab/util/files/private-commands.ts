// Results are passed around, so they have only the harmless words of a user's command, and an id. The whole command,
// and the key from which ids are made, stay in a folder that only this user can read.
import { createHmac, randomBytes } from 'node:crypto';
import { existsSync, linkSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { HostError, hostFailure, unlessThrows } from '../errors.ts';
import { idFrom, idsIn, withId, withoutIds } from '../text/hidden-id.ts';
import { shownCommand } from '../text/shown-command.ts';
import { readOrEmpty } from './files.ts';
import { makeFolderSync } from './make-folder.ts';
import { stateFolder } from './state-folder.ts';

const privateFile = (name: string): string => join(stateFolder(process.env), 'commands', name);

/** Serves if the folder cannot be written, which must not prevent a drill. */
const temporaryKey = randomBytes(32).toString('hex');

/** Returns the same id for the same text. Without this user's key, nobody can try out passwords against it. */
export function idOf(text: string): string {
  const file = privateFile('key');
  unlessThrows(() => {
    createOnce(file, `${randomBytes(32).toString('hex')}\n`);
  });
  const key = readOrEmpty(file).trim() || temporaryKey;
  return idFrom(text, (each) => createHmac('sha256', key).update(each).digest('hex'));
}

/**
 * Returns the form of a command that results may have, and keeps the whole command for `wholeCommand`. A command
 * that has this form already stays as it is.
 * @throws HostError if the whole command cannot be saved, or is no longer there
 */
export function concealedCommand(command: string): string {
  if (idOfConcealed(command) !== undefined) {
    wholeCommand(command);
    return command;
  }
  const shown = shownCommand([command]);
  if (shown === command) return command;
  const id = idOf(command);
  try {
    createOnce(privateFile(id), `${command}\n`);
  } catch (error) {
    throw hostFailure(
      'your command cannot be saved privately',
      error,
      'set XDG_STATE_HOME to a writable folder',
    );
  }
  return withId(shown, id);
}

/** Returns the command for which `concealedCommand` has returned a text. @throws HostError if its file is missing */
export function wholeCommand(text: string): string {
  const id = idOfConcealed(text);
  if (id === undefined) return text;
  const file = privateFile(id);
  const command = readOrEmpty(file).trim();
  const shown = withoutIds(text);
  if (command === '')
    throw new HostError(
      `results have only a part of the command "${shown}", and ${file} with the rest is missing`,
      'copy that file from the user and computer that made the run, or create it with the whole command and mode 600',
    );
  if (shownCommand([command]) === shown) return command;
  throw new HostError(
    `${file} has another command than "${shown}"`,
    'to change a command, give all of it, without its id',
  );
}

const idOfConcealed = (text: string): string | undefined =>
  idsIn(text).find((id) => text.endsWith(withId('', id)));

/** Of several processes, the first one wins, and none sees half a file. */
function createOnce(file: string, content: string): void {
  if (existsSync(file)) return;
  makeFolderSync(dirname(file), 0o700);
  const draft = `${file}.${randomBytes(8).toString('hex')}`;
  try {
    writeFileSync(draft, content, { mode: 0o600 });
    linkSync(draft, file);
  } catch (error) {
    if (!existsSync(file)) throw error;
  } finally {
    rmSync(draft, { force: true });
  }
}
