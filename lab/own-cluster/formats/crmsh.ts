import { statementsOf, type Line, type Source } from '../source.ts';

const prompt = /^[ \t]*(?:sudo )?(?:crm )?configure\b[ \t]*/;
const onlyInteractive = /^[ \t]*(?:commit|verify|show|end|exit|quit|bye)[ \t]*$/;

/**
 * Turns commands for a shell, or for crm -f, into the text that crm configure show prints. Every line keeps its number.
 * @returns also the commands of other programs, which are left out
 */
export function plainCrmsh(source: Source): { source: Source; skipped: Line[] } {
  const statements = statementsOf(source);
  const isScript = statements.some(({ text }) => /^(?:sudo )?crm configure\s+primitive/.test(text));
  const skipped = isScript ? statements.filter(({ text }) => !prompt.test(text)) : [];
  const lines = source.text.split('\n').map((line, n) => {
    const statement = statements.findLast(({ at }) => at.line <= n + 1);
    return statement !== undefined && skipped.includes(statement)
      ? ''
      : line.replace(prompt, '').replace(onlyInteractive, '').trimEnd();
  });
  return {
    source: { ...source, text: lines.join('\n') },
    skipped: skipped
      .slice(0, 1)
      .map(({ at }) => ({ text: "Only the commands 'crm configure' of this script are read", at })),
  };
}
