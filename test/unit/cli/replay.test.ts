import { expect } from 'chai';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RunRecord } from '../../../lab/results/record.ts';
import { observerVersion } from '../../../lab/run/observe/host-facts.ts';
import { exampleRecord } from '../../fixtures/record.ts';
import { inFolder, runLab } from './run-lab.ts';

/** A QEMU of which only the version matters. */
const qemu = '#!/bin/sh\necho QEMU emulator version 9.9.9\n';

describe('lab replay refuses', () => {
  const virtual: Partial<RunRecord> = { accelerator: 'virtual', settings: {}, host: {} };
  const cases: {
    what: string;
    record: Partial<RunRecord>;
    argv?: string[];
    says: string | RegExp;
    hints?: string | RegExp;
    code?: number;
  }[] = [
    {
      what: 'a run of real time',
      record: {},
      says: 'was not recorded in virtual time, so it cannot be repeated exactly',
      hints: 'lab scenario hard-halt --stack heartbeat-sarge --time virtual',
    },
    {
      what: 'a run of another QEMU',
      record: { ...virtual, host: { qemu: '7.2.22' } },
      says: 'was recorded with QEMU 7.2.22, and this host has 9.9.9',
      code: 69,
    },
    {
      what: 'a run of another system image, if the cluster has to be provisioned again',
      record: { ...virtual, host: { qemu: '9.9.9', image: 'other' } },
      says: /was recorded with system image other, and this host has [0-9a-f]{16}/,
      code: 69,
    },
    {
      what: 'a scenario that is not built in',
      record: { ...virtual, scenario: 'mine' },
      says: 'is a run of mine, which is not built in',
      hints: './my-scenario.ts',
    },
    {
      what: 'a stack of the user whose cluster is gone',
      record: { ...virtual, stack: 'mine' },
      says: 'ran on your own stack mine, and its cluster is gone',
    },
    {
      what: 'a client whose whole command is on another computer',
      record: { ...virtual, settings: { 'client.command': 'curl … #id:0123456789abcdef' } },
      says: /only a part of the command "curl …", and .*0123456789abcdef with the rest is missing/,
      hints: 'copy that file',
      code: 69,
    },
    {
      what: 'a moment that the run does not have',
      record: virtual,
      argv: ['--until', 'promotion'],
      says: "has no event 'promotion'",
      hints: /^promoted /m,
    },
    {
      what: 'packet captures of half a run',
      record: virtual,
      argv: ['--until', 'promoted', '--pcap'],
      says: '--pcap cannot be used with --until',
    },
  ];
  for (const { what, record, argv = [], says, hints = '', code = 64 } of cases)
    it(what, () =>
      inFolder(async (folder) => {
        const run = exampleRecord(record);
        const directory = join(folder, 'lab-results', run.id);
        await mkdir(directory, { recursive: true });
        await writeFile(join(directory, 'record.json'), JSON.stringify(run));
        const programs = join(folder, 'programs');
        await mkdir(programs);
        await writeFile(join(programs, 'qemu-system-x86_64'), qemu, { mode: 0o755 });
        const path = process.env['PATH'];
        process.env['PATH'] = `${programs}:${path ?? ''}`;
        try {
          const outcome = await runLab(folder, ['replay', ...argv]);
          expect(outcome.stderr).to.match(asPattern(says)).and.to.match(asPattern(hints));
          expect(outcome.code).to.equal(code);
        } finally {
          process.env['PATH'] = path;
        }
      }),
    );

  it('to start without any run', () =>
    inFolder(async (folder) => {
      const { code, stderr } = await runLab(folder, ['replay']);
      expect(stderr).to.contain('there are no runs in');
      expect(code).to.equal(64);
    }));
});

describe('lab replay', () => {
  for (const [observer, warns] of [
    [observerVersion - 1, true],
    [observerVersion, false],
  ] as const)
    it(`${warns ? 'says' : 'does not say'} that a run of ${warns ? 'an earlier' : 'this'} release may differ`, () =>
      inFolder(async (folder) => {
        const run = exampleRecord({
          accelerator: 'virtual',
          settings: {},
          host: { observer: `${observer}` },
        });
        const directory = join(folder, 'lab-results', run.id);
        await mkdir(directory, { recursive: true });
        await writeFile(join(directory, 'record.json'), JSON.stringify(run));
        const { stderr } = await runLab(folder, ['replay']);
        expect(stderr.includes('ran different commands in the machines'), stderr).to.equal(warns);
      }));
});

function asPattern(text: string | RegExp): RegExp {
  return typeof text === 'string' ? new RegExp(RegExp.escape(text)) : text;
}
