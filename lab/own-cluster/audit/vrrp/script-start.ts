// Whether keepalived can start one of the user's scripts. It leaves that to the kernel, which needs the #! line.
import { commandOf } from '../../formats/keepalived/commands.ts';
import type { Call } from '../../model/keepalived.ts';
import { firstLineOf, type Place } from '../../source.ts';

export interface Obstacle {
  /** False if it depends on something that the files do not show. */
  isCertain: boolean;
  /** A whole sentence. */
  reason: string;
  remedy: string;
  at: Place;
}

/** env takes no option after the name, because the kernel passes both as one word. */
const usualInterpreter =
  /^#! ?(?:\/usr)?\/bin\/(?:env (?=\S+[ \t]*$))?(?:(?:ba|da)?sh|perl|python[\d.]*)(?: -\w+)?[ \t]*$/;

/** Returns undefined if the script can start, or is not among the files. */
export function obstacleToStart({ option, scripts }: Call): Obstacle | undefined {
  const { text: path, source } = scripts.find(({ at }) => at === option.at) ?? {};
  if (path === undefined || source === undefined) return undefined;
  const { file, text } = source;
  const at = firstLineOf(file);
  const [firstLine = ''] = text.split('\n', 1);
  // Otherwise the command names the interpreter.
  const isRunDirectly = commandOf(option).words[0] === path;
  if (text.includes('\r'))
    return {
      isCertain: isRunDirectly && /^#! ?\S+\r$/.test(firstLine),
      reason: `${path} has DOS line endings, and Linux takes the carriage return for a part of each line.`,
      remedy: 'Convert the script to Unix line endings, e.g. with dos2unix.',
      at,
    };
  if (/(?:^|\/)(?:etc|usr)\//.test(file) && !`/${file}`.endsWith(path))
    return {
      isCertain: false,
      reason: `keepalived looks for ${path}, but the files have that script only as ${file}.`,
      remedy: 'Compare the path with that on the servers.',
      at: option.at,
    };
  if (!isRunDirectly || usualInterpreter.test(firstLine)) return undefined;
  return {
    isCertain: false,
    reason: `${path} does not begin with a usual #! line, so keepalived may be unable to start it.`,
    remedy: 'Begin the script with the path of its interpreter, e.g. #!/bin/bash.',
    at,
  };
}
