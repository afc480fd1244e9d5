import type { Corosync } from '../../model/corosync.ts';
import { linesOf, type Option, type Source, type Token } from '../../source.ts';
import { parseCorosync } from './syntax.ts';

export function readCorosync(source: Source): Corosync {
  const { sections, options, invalidLines, error } = parseCorosync(linesOf(source));
  if (error !== undefined) throw error;
  const option = (name: string, { text, at }: Token): Option => ({ name, value: text, at });
  return {
    options: options.map(({ path, value }) => option(path, value)),
    sections: sections.map(({ path, head, options: own }) => ({
      path,
      options: own.map(({ name, value }) => option(name, value)),
      at: head.at,
    })),
    invalidLines,
  };
}
