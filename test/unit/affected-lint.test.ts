import { expect } from 'chai';
import { lintFingerprintsOf } from '../check/lint-inputs.ts';

const sources: Record<string, string> = {
  '.oxlintrc.jsonc': '{}',
  'lab/wait.ts': 'export function wait() {}',
  'lab/index.ts': "export { wait } from './wait.ts';",
  'lab/step.ts': "import { wait } from './index.ts';\nexport function step() { wait(); }",
  'lab/late.ts': "export const late = () => import('./wait.ts');",
  'lab/main.ts': "import { step } from './step.ts';\nimport { late } from './late.ts';",
  'lab/other.ts': "import { step } from './step.ts';",
};
const declarations: Record<string, string> = {
  'lab/wait.ts': 'export declare function wait(): void;',
  'lab/index.ts': "export { wait } from './wait.ts';",
  'lab/step.ts': 'export declare function step(): void;',
  'lab/late.ts': 'export declare const late: () => Promise<typeof import("./wait.ts")>;',
};

function fingerprints(texts: typeof sources, types: typeof declarations) {
  const project = new Map(Object.entries(texts).map(([file, text]) => [file, Buffer.from(text)]));
  return lintFingerprintsOf(project, (file) => types[file] ?? '');
}

function lintedAfter(edited: typeof sources, newTypes: typeof declarations = {}): string[] {
  const before = fingerprints(sources, declarations);
  const after = fingerprints({ ...sources, ...edited }, { ...declarations, ...newTypes });
  return [...after.keys()].filter((file) => after.get(file) !== before.get(file));
}

describe('the files that npm run check lints again', () => {
  it('are only the edited one, if its types stay', () => {
    expect(lintedAfter({ 'lab/wait.ts': 'export function wait() { return; }' })).to.eql(['lab/wait.ts']);
  });

  it('include all that can see a function that has become asynchronous', () => {
    const linted = lintedAfter(
      { 'lab/wait.ts': 'export async function wait() {}' },
      { 'lab/wait.ts': 'export declare function wait(): Promise<void>;' },
    );
    expect(linted).to.eql(['lab/wait.ts', 'lab/index.ts', 'lab/step.ts', 'lab/late.ts', 'lab/main.ts']);
  });

  it('are all of them after a change of the rules', () => {
    expect(lintedAfter({ '.oxlintrc.jsonc': '{ "rules": {} }' })).to.have.length(6);
  });
});
