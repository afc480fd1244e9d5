/** Matches the prompt of a shell, such as `[root@oak ~]# ` or `root@oak:~# `. */
export const prompt = String.raw`^[ \t]*(?:\[[\w.-]+@[^\]\n]*\][#$]|[\w.-]+(?:@[\w.-]+)?:[~/]\S* ?[#$]|\$)(?: +|$)`;

/** Returns only the typed commands from a transcript of a terminal session. Every line keeps its number. */
export function commandsInTranscript(session: string): string {
  const start = new RegExp(prompt);
  let continues = false;
  const lines = session.split('\n').map((line) => {
    const typed = continues ? line.replace(/^> /, '') : start.test(line) ? line.replace(start, '') : '';
    continues = typed.trimEnd().endsWith('\\');
    return typed;
  });
  return lines.join('\n');
}
