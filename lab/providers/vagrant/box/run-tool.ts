import { HostError } from '../../../util/errors.ts';
import { lastLines, runProgram, type ProgramEnd } from '../../../util/programs/run-program.ts';

export interface ToolOptions {
  /**
   * The working folder. Files are named relative to it, so that a tool cannot mistake a path for an option or
   * a URL.
   */
  cwd: string;
  signal: AbortSignal;
  input?: string;
}

/**
 * Runs one of the tools that make a box.
 * @throws HostError with the end of its output when it is missing, fails or takes longer than 15 minutes;
 *   InterruptedError
 */
export async function runTool(
  [program, ...args]: readonly [program: string, ...args: string[]],
  options: ToolOptions,
): Promise<ProgramEnd> {
  const result = await runProgram(program, args, {
    ...options,
    timeoutMs: 15 * 60_000,
    endWith: 'TERM',
    env: { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`, LC_ALL: 'C.UTF-8' },
  });
  if (result.succeeded) return result;
  throw new HostError(
    `${program} ${result.how}\n${lastLines(result.output, 10)}`.trim(),
    'check that the cache folder has space, and run lab doctor',
  );
}
