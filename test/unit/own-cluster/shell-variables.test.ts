import { expect } from 'chai';
import { execaSync } from 'execa';
import { scriptReader } from '../../../lab/own-cluster/input/shell-variables.ts';

/** Returns what `echo $P` would print according to the reader. */
function printedBy(script: string) {
  const commands = script.split('\n').flatMap(scriptReader().read);
  return /echo (.*)/.exec(commands.join('\n'))?.[1]?.trim();
}

describe("the variables of keepalived's scripts", () => {
  for (const script of [
    'P=C # or A',
    'P=A; P=C;',
    'Q=A P=C',
    'export Q="op monitor"; declare -r P="$Q interval=9"',
    "P='a;b # c'",
    '  P=A\n  P=C',
    'P=C\nif false; then P=C; fi',
    'if false; then P=A; fi\nP=C',
    'P=C\nfor n in 1 2; do Q=$n; done',
    'P=C\ntrue "please read P first"',
    'P=C\ntrue P=A',
    'fast() { local P=A; }\nP=C; fast',
    'fast() { Q=A; }\nif true; then P=A; fi\nP=C; fast',
  ])
    it(`have the value that bash gives them after ${JSON.stringify(script)}`, () => {
      const whole = `${script}\necho $P`;
      expect(printedBy(whole)).to.equal(execaSync('bash', ['-c', whole]).stdout);
    });

  for (const script of [
    'if slow; then\n  P=C\nfi',
    'if fast; then\nP=A\nelse\nP=C\nfi',
    'if fast; then P=A; else P=C; fi',
    'if a; then\nP=A\nif b; then Q=1; fi\nfi',
    'case $1 in fast) P=A;; *) P=C;; esac',
    'P=C\ncase "$(hostname -s)" in\na|b)\nP=A\n;;\nesac',
    'P=C; fast && P=A',
    'P=C\nfast &&\nP=A',
    'P=A; fast || { P=C; }',
    'P=A\nsafe() {\nP=C\n}',
    'fast() { P=A; }\nP=C\nfast',
    'function fast\n{\nif true; then P=A; fi\n}\nP=C; fast',
    'fast () {\nif true; then :; fi\nP=A\n}\nP=C; fast',
    'P=A\n(\nP=C\n)',
    'P=C; for P in A B; do :; done',
    'P=C; read -r Q P',
    'P=C; unset P',
    'P=C; P+=A',
    'P=C; P=$(cat file)',
    'P=C true',
  ])
    it(`are unknown after ${JSON.stringify(script)}`, () => {
      expect(printedBy(`${script}\necho $P`)).to.equal('$P');
    });

  it('are known inside the branch that sets them, but not in the next one', () => {
    expect(printedBy('if a; then P=A; echo $P; fi')).to.equal('A');
    expect(printedBy('fast() { P=A; echo $P; }')).to.equal('A');
    expect(printedBy('if a; then P=A; else echo $P; fi')).to.equal('$P');
    expect(printedBy('case $1 in\na) P=A ;;\nb) echo $P ;;\nesac')).to.equal('$P');
  });
});
