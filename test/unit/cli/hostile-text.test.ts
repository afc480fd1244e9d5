import { expect } from 'chai';
import { join } from 'node:path';
import { healthLines, print, printColoured, printJson, printNote } from '../../../lab/cli/output.ts';
import { nightView } from '../../../lab/cli/nights/night-view.ts';
import { drawProgress } from '../../../lab/cli/terminal/progress.ts';
import { openStore } from '../../../lab/store/open-store.ts';
import { keepWhole, nightOf } from '../../fixtures/night-folders.ts';
import { exampleRecord } from '../../fixtures/record.ts';
import { collector, inFolder, runLab } from './run-lab.ts';

/**
 * Recolours, clears and retitles a terminal, also with the one-byte CSI, and turns the direction of writing.
 */
const hostile = 'a\u001b[31mb\u001b[2Jc\u001b]0;title\u0007d\u009b2Je\u202ef';
const own = /\u001b\[(?:\d+(?:;\d+)*m|\d+A|0J)/g;

describe('hostile text', () => {
  /** What a terminal would act on, apart from the colours and the cursor of lab. */
  const harm = (text: string): string[] =>
    text.replace(own, '').match(/(?![\n\r\t])[\p{Cc}\p{Bidi_Control}]/gu) ?? [];

  function printed(work: (context: Parameters<typeof print>[0]) => void): string {
    const { stream, text } = collector();
    work({
      cwd: '/',
      env: {},
      stdin: process.stdin,
      stdout: stream,
      stderr: stream,
      signal: new AbortController().signal,
      exitWith: () => undefined,
    });
    return text();
  }

  it('is found by this test', () => {
    expect(harm(hostile)).to.have.length.above(4);
  });

  it('does not reach the terminal through results, health, notes, errors and JSON', () => {
    const outputs = [
      printed((context) => {
        print(context, `one\n${hostile}`);
      }),
      printed((context) => {
        print(context, healthLines([{ what: hostile, ok: false, found: hostile }]).join('\n'));
      }),
      printed((context) => {
        printNote(context, `note: ${hostile}`);
      }),
    ];
    for (const output of outputs) expect(output.replace(own, '')).to.equal(output).and.include('c');
    const json = printed((context) => {
      printJson(context, { hostile });
    });
    expect(json).to.not.match(own);
    expect([...outputs, json].flatMap(harm)).to.deep.equal([]);
    expect(JSON.parse(json)).to.deep.equal({ hostile });
  });

  it('keeps nothing but colours in a coloured report', () => {
    const text = printed((context) => {
      printColoured(context, `\u001b[1;31mFAIL\u001b[0m ${hostile}`);
    });
    expect(text).to.include('\u001b[1;31mFAIL\u001b[0m a');
    expect(harm(text)).to.deep.equal([]);
  });

  it('does not reach the terminal through the runs and nights of a results folder', () =>
    inFolder(async (folder) => {
      const store = openStore(join(folder, 'lab-results'));
      const [check] = exampleRecord().checks;
      for (const id of ['a', 'b'])
        await store.keep(
          exampleRecord({
            id,
            title: hostile,
            stack: hostile,
            scenario: hostile,
            broken: hostile,
            checks: check === undefined ? [] : [{ ...check, verdict: 'fail', message: hostile }],
          }),
        );
      const run = { stack: 'c', scenario: 'hard-halt', stallSeconds: 20, changes: { title: hostile } };
      const leftOut = [{ cell: 'c/hard-halt', repeats: 1, why: hostile }];
      await keepWhole(store.folder, nightOf([run], { provider: hostile, hostClass: hostile, leftOut }));
      const commands = [
        'list runs',
        'list nights',
        'report a',
        'report a b --summary',
        'explain a',
        'compare a b',
      ];
      for (const command of [...commands, 'report --night', 'report nosuch\u001b[2J', 'list runs --json']) {
        const { stdout, stderr } = await runLab(folder, command.split(' '));
        expect(stdout + stderr, command).to.have.length.above(10);
        expect(harm(stdout + stderr), command).to.deep.equal([]);
        expect(stdout + stderr, command).to.not.include('\u001b[31m');
      }
    }));

  for (const style of ['plain', 'live'] as const)
    it(`does not reach the terminal through ${style} progress`, async () => {
      const { stream, text } = collector();
      const durations = { expectedMs: () => undefined, remember: () => undefined, save: () => undefined };
      const progress = drawProgress({ stream, style, durations });
      await progress.step(hostile, (inner) => {
        inner.note(hostile);
        return Promise.resolve();
      });
      progress.end();
      expect(text()).to.include('c').and.not.include('\u001b[31m');
      expect(harm(text())).to.deep.equal([]);
    });

  for (const style of ['plain', 'live', 'quiet'] as const)
    it(`does not reach the terminal through the ${style} view of a night`, () => {
      const { stream, text } = collector();
      const night = { id: 'night', cells: [], attempts: [] };
      const view = nightView({ night, stream, style, fits: () => true });
      view.note(hostile);
      view.end();
      expect(text()).to.include('c').and.not.include('\u001b[31m');
      expect(harm(text())).to.deep.equal([]);
    });
});
