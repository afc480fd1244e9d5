import { Readable } from 'node:stream';

/** Whether the command line of this release takes it; nothing of it is done. @throws CommanderError */
export async function accepted(argv: readonly string[]): Promise<void> {
  // Imported here for the reason that runLab gives.
  const { createProgram } = await import('../../../lab/cli/program.ts');
  const { knownCommands } = await import('../../../lab/cli/load-commands.ts');
  const verb = knownCommands.find(({ name }) => name === argv[0]);
  if (verb === undefined) throw new Error(`there is no command ${String(argv[0])}`);
  const program = createProgram();
  const nowhere = { write: () => true } as unknown as NodeJS.WritableStream;
  await verb.addTo(program, {
    cwd: '/',
    env: {},
    stdin: Readable.from([]),
    stdout: nowhere,
    stderr: nowhere,
    signal: new AbortController().signal,
    exitWith: () => undefined,
  });
  const ended = { writeErr: () => undefined, outputError: () => undefined };
  program.exitOverride().configureOutput(ended);
  for (const command of program.commands)
    for (const each of [command, ...command.commands])
      each
        .exitOverride()
        .configureOutput(ended)
        .action(() => undefined);
  await program.parseAsync([...argv], { from: 'user' });
}
