import { expect } from 'chai';
import { execaSync } from 'execa';
import { argumentsOf } from '../../../lab/own-cluster/model/shell-command.ts';
import { readScript } from '../../../lab/own-cluster/shell/read-script.ts';
import { partsOf } from '../../../lab/own-cluster/shell/written-files.ts';

const commandsOf = (script: string, name: string) =>
  readScript(script).commands.filter(({ program }) => program === name);

/** Returns what the last `echo` would print according to the reader. */
function printedBy(script: string) {
  const last = commandsOf(script, 'echo').at(-1);
  return last && argumentsOf(last).join(' ');
}

describe('the commands of a shell script', () => {
  // `show` prints its arguments in brackets, so that bash reveals how it has split them.
  for (const script of [
    'f() { show a; }\nshow b',
    'f() { show "$1" $2 "$3"; }\nf "a b" "c d"\nf e',
    'run() { "$@"; }\nrun show a "b c"',
    'f() { shift; show "$@"; }\nf a b c',
    'for n in a "b c"; do show off-$n "$n"; done',
    'N=(a "b c")\nfor n in "${N[@]}"; do show "$n" ${N[0]}; done',
    'for n in a b c; do [ $n = b ] && continue; show $n; done',
    'for n in a b c; do if [[ $n == b ]]; then break; fi; show $n; done; show end',
    'M=live\nif [ "$M" = test ]; then show a; elif [ -n "$M" ]; then show b; else show c; fi',
    'M=b\ncase $M in a) show a ;; b|c) show b ;; *) show c ;; esac',
    'show a; exit 0; show b',
    'f() { show a; return; show b; }\nf; show c',
    'f() { exit; }\nshow a; f; show b',
    '(exit 0; show a); show b',
    'false && show a || show b; ! false && show c',
    'f() { show a; }\nf() { show b; }\nf',
    'P="show a"\n$P b',
    'P=a; f() { local P=b; show $P; }; f; show $P "${P:-c}"',
    ": <<'EOF'\nshow a\nEOF\nshow b",
    "eval 'show a'; show a\\ b \"c\\\"d\" 'e$f' \\#g '' # h",
  ])
    it(`are those that bash runs in ${JSON.stringify(script)}`, () => {
      const { stdout } = execaSync('bash', ['-c', `show() { printf '[%s]' "$@"; echo; }\n${script}`]);
      const possible = commandsOf(script, 'show').filter(({ runs }) => runs !== 'never');
      expect(possible.map(({ runs }) => runs)).to.not.include('maybe');
      const shown = possible.map((each) => `[${argumentsOf(each).join('][')}]`);
      expect(shown.join('\n')).to.equal(stdout);
    });

  const change = 'pcs property set a=b';
  const cases = {
    always: [
      `[ $(id -u) = 0 ] || exit 1\n${change}`,
      `pcs resource create a Dummy || exit 1\n${change}`,
      `pcs resource create a Dummy && ${change}`,
      `pcs resource create a Dummy\nif [ $? -ne 0 ]; then exit 1; fi\n${change}`,
      `until ${change}; do sleep 1; done`,
      `while busy; do sleep 1; done; ${change}`,
      `sudo -u root sh -c '${change}'`,
      `OUT=$(${change})`,
      `f() { ready || return; }\nf\n${change}`,
      `Set it (on one node only):\n${change}`,
    ],
    maybe: [
      `if ready; then ${change}; fi`,
      `if ready; then :; else ${change}; fi`,
      `ready && ${change}`,
      `ready || ${change}`,
      `case $1 in live) ${change} ;; esac`,
      `for n in $NODES; do ${change}; done`,
      `while read -r n; do ${change}; done <nodes`,
      `[ -f /etc/live ] || exit 0\n${change}`,
      `pcs resource create a Dummy\n[ "$1" = live ] || exit 1\n${change}`,
      `f() { ready || return; ${change}; }\nf`,
      `f() { ready || exit; }\nf\n${change}`,
      `f() { ${change}; }\nready && f`,
      `f() { ${change}; }\n"$@"`,
      `f() { ${change}; }\ntrap f EXIT`,
      `if ready; then f() { ${change}; }; fi\nf`,
      `for n in a; do ready && break; for m in b; do :; done; ${change}; done`,
      `for n in a; do ready && break; exit; done; ${change}`,
      `for n in a; do ready || continue; ${change}; done`,
    ],
    never: [
      `f() { ${change}; }`,
      `f() { ${change}; }\ng() { f; }`,
      `exit\n${change}`,
      `exec true\n${change}`,
    ],
  };
  for (const [runs, scripts] of Object.entries(cases))
    for (const script of scripts)
      it(`${runs} include the last change in ${JSON.stringify(script)}`, () => {
        expect(commandsOf(script, 'pcs').at(-1)?.runs).to.equal(runs);
      });

  for (const [script, text, line] of [
    [`true\nif ready; then\n${change}`, /^The shell cannot read this line/, 3],
    ['cat <<EOF\na\n  EOF\n', /^This here-document does not end$/, 1],
    [`${'for n in 1 2 3 4 5 6 7 8 9; do '.repeat(9)}:${'; done'.repeat(9)}`, /too many steps/, 1],
  ] as const)
    it(`have the gap ${text.source}`, () => {
      const [gap] = readScript(script).gaps;
      expect(gap?.text).to.match(text);
      expect(gap?.line).to.equal(line);
    });
});

describe('the variables of a shell script', () => {
  for (const script of [
    'P=C # or A',
    'P=C; for P in A B; do :; done',
    'P=A\n(\nP=C\n)',
    'fast () {\nif true; then :; fi\nP=A\n}\nP=C; fast',
    'function fast\n{\nif true; then P=A; fi\n}\nP=C; fast',
    'fast() { P=A; }\nP=C\nfast',
    'P=A\nsafe() {\nP=C\n}',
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
    'P=C; f() { fast && return; P=A; }; f',
    'P=C; . ./settings',
    'P=C; while fast; do P=$Q; Q=C; done',
    'P=C\nfast &&\nP=A',
    'P=A; fast || { P=C; }',
    'P=C; read -r Q P',
    'P=C; unset P',
    'P=C; P+=A',
    'P=C; P=$(cat file)',
    'P=C true',
  ])
    it(`are unknown after ${JSON.stringify(script)}`, () => {
      expect(printedBy(`${script}\necho $P`)).to.equal('$P');
    });

  it('are followed across continued lines, for the files that a script writes', () => {
    const writtenAfter = (script: string) => partsOf(`${script}\ncat >b <<EOF\n$P\nEOF`).at(-1)?.text.trim();
    expect(writtenAfter('P=C\nslow || \\\n  P=A')).to.equal('$P');
    expect(writtenAfter('P=C\nexport Q=1 \\\n  P=A')).to.equal('A');
    expect(writtenAfter('P=C\nsudo \\\n  tee a <<EOF\nEOF\nP=A')).to.equal('A');
  });

  it('are known inside the branch that sets them, but not in the next one', () => {
    expect(printedBy('if a; then P=A; echo $P; fi')).to.equal('A');
    expect(printedBy('fast() { P=A; echo $P; }')).to.equal('A');
    expect(printedBy('if a; then P=A; else echo $P; fi')).to.equal('$P');
    expect(printedBy('case $1 in\na) P=A ;;\nb) echo $P ;;\nesac')).to.equal('$P');
  });
});
