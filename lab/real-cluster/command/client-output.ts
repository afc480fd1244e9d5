import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { unlessThrows } from '../../util/errors.ts';
import { systemErrors } from '../../util/text/harmless-words.ts';

/** What the user's own client prints when a call fails. It may repeat a password, so it stays private. */
export interface ClientOutput {
  /** Appends the output of a call to the file, and returns the part that reports may show. */
  keep: (output: string, client: string) => string;
  /** Undefined as long as nothing has been written. */
  readonly file: string | undefined;
}

const maxOutputs = 1000;

export function clientOutputIn(privateFolder: string): ClientOutput {
  const path = join(privateFolder, 'client.log');
  const kept = new Set<string>();
  return {
    keep: (output, client) => {
      const entry = `${client}: ${output}\n`;
      if (output !== '' && !kept.has(entry) && kept.size < maxOutputs)
        // A full disk must not end the measurement.
        unlessThrows(() => {
          appendFileSync(path, entry, { mode: 0o600 });
          kept.add(entry);
        });
      return systemErrors.filter((message) => output.includes(message)).join('\n');
    },
    get file() {
      return kept.size === 0 ? undefined : path;
    },
  };
}
