/** Matches the prompt of a shell, such as `[root@oak ~]# ` or `root@oak:~# `. */
export const prompt = String.raw`^[ \t]*(?:\[[\w.-]+@[^\]\n]*\][#$]|[\w.-]+(?:@[\w.-]+)?:[~/]\S* ?[#$]|\$)(?: +|$)`;

/** Returns only what was typed in a copy of a terminal. Every line keeps its number. */
export function typedIn(session: string): string {
  const start = new RegExp(prompt);
  let goesOn = false;
  const lines = session.split('\n').map((line) => {
    const typed = goesOn ? line.replace(/^> /, '') : start.test(line) ? line.replace(start, '') : '';
    goesOn = typed.trimEnd().endsWith('\\');
    return typed;
  });
  return lines.join('\n');
}
