import { renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import { makeFolderSync } from '../files/make-folder.ts';
import { validJson } from '../input/strict-schema.ts';
import { readOrEmpty } from '../files/files.ts';

/**
 * How long each progress step took the last time, in milliseconds. `path` is the step's title, preceded by
 * those of its parent steps.
 */
export interface Durations {
  expectedMs(path: string): number | undefined;
  remember(path: string, ms: number): void;
  /** Saves the new durations. Does not throw if the file cannot be written. */
  save(): void;
}

const DurationsFile = z.record(z.string(), z.number().nonnegative());

const maxEntries = 500;

export function durationsIn(file: string): Durations {
  const known = read(file);
  const measured = new Map<string, number>();
  return {
    expectedMs: (path) => known.get(path),
    remember: (path, ms) => {
      measured.delete(path);
      measured.set(path, Math.round(ms));
    },
    save: () => {
      if (measured.size === 0) return;
      const older = [...read(file)].filter(([path]) => !measured.has(path));
      const newest = Object.fromEntries([...older, ...measured].slice(-maxEntries));
      const temporary = `${file}.${process.pid}`;
      try {
        makeFolderSync(dirname(file));
        writeFileSync(temporary, `${JSON.stringify(newest, null, 1)}\n`);
        renameSync(temporary, file);
      } catch {
        // Ignore the error: without the file, the next run merely shows no time estimates.
      }
    },
  };
}

/** A damaged file counts as an empty one. */
function read(file: string): Map<string, number> {
  return new Map(Object.entries(validJson(DurationsFile, readOrEmpty(file)) ?? {}));
}
