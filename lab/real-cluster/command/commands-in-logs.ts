import { hidden, shownCommand } from '../../util/text/shown-command.ts';

/** What may stand between two words of a command, however a log quotes them. */
const separator = String.raw`[\s'"\\;&|()]+`;

const piecesOf = (text: string): string[] => text.split(new RegExp(separator)).filter(Boolean);

/**
 * Returns a function that removes the hidden words of the operator's commands from a line of a server's log.
 * sudo and systemd-run, among others, log the commands that they run.
 */
export function commandHider(commands: readonly (readonly string[])[]): (line: string) => string {
  const quotations = commands.flatMap(quotationsOf);
  return (line) => {
    const withoutSudo = line
      .replace(/ ENV=.*?(?= ; COMMAND=|$)/, ` ENV=${hidden}`)
      .replace(/(?<= COMMAND=| \(command continued\) ).*/, (command, at: number, whole: string) =>
        whole.endsWith('=', at) ? shownCommand([command]) : hidden,
      );
    return quotations.reduce((text, quotation) => text.replace(quotation, `$1 ${hidden}`), withoutSudo);
  };
}

/**
 * Returns patterns for the rest of a line, from a hidden word on. Each needs the preceding word as well,
 * because most hidden words are no secrets, and the cluster uses them in its own messages.
 */
function quotationsOf(command: readonly string[]): RegExp[] {
  const shown = piecesOf(shownCommand(command));
  const pieces = piecesOf(command.join(' '));
  return pieces.flatMap((piece, n) => {
    const before = pieces[n - 1];
    if (before === undefined || shown.includes(piece)) return [];
    const quotation = `(${RegExp.escape(before)})${separator}${RegExp.escape(piece)}`;
    return new RegExp(String.raw`(?<![\w-])${quotation}(?!\w).*`);
  });
}
