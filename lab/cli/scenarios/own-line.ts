import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { didYouMean } from '../../util/did-you-mean.ts';
import { messageOf } from '../../util/errors.ts';
import { isOfLab } from './running-file.ts';

/** Describes an error that a user's file threw: the file, the line if it is known, and the cause. */
export async function ownLine(error: unknown, file: string): Promise<string> {
  const missing = /'([^']+)' does not provide an export named '([^']+)'/.exec(messageOf(error));
  if (missing !== null) {
    const [, module = '', name = ''] = missing;
    return `${atWord(file, name)}: there is no '${name}' to import; ${didYouMean(name, await exportsOf(module))}`;
  }
  return `${placeOf(error) ?? file}: ${messageOf(error)}`;
}

/** The first line of a stack trace that is neither of lab nor of Node: it is the user's. */
export function placeOf(error: unknown): string | undefined {
  const frames = error instanceof Error ? (error.stack ?? '').matchAll(framePattern) : [];
  for (const [, place = '', line = ''] of frames) {
    const path = place.startsWith('file:') ? fileURLToPath(place) : place;
    if (!isOfLab(path) && !/[/\\]node_modules[/\\]/.test(path)) return `${path}, line ${line}`;
  }
  return undefined;
}

const framePattern = /^ +at (?:.* \()?((?:(?:file:\/\/)?\/|[A-Za-z]:\\|\\\\).+?):(\d+):\d+\)?$/gm;

function atWord(file: string, word: string): string {
  const lines = readFileSync(file, 'utf8').split('\n');
  const at = lines.findIndex((line) => line.split(/[^\w$]+/).includes(word));
  return at === -1 ? file : `${file}, line ${at + 1}`;
}

async function exportsOf(module: string): Promise<string[]> {
  return Object.keys((await import(module)) as object);
}
