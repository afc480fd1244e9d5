import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { stacks } from '../../lab/cli/registry/stacks.ts';
import { findProgram } from '../../lab/machines/host/programs.ts';
import { clientProgram, clientPrograms } from '../../lab/run/writers/client-program.ts';
import { agentFiles, agentProgram } from '../../lab/real-cluster/clients/keeper.ts';
import { planOf } from './stack/plans/plan-of.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const writers = join(root, 'lab', 'run', 'writers');
const hasShellcheck = findProgram('shellcheck', process.env['PATH'] ?? '') !== undefined;

/** The source files below lab/ and provisioners/ whose names end like this. */
function filesEndingIn(extension: string): string[] {
  return ['lab', 'provisioners']
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) =>
        join(root, folder, name),
      ),
    )
    .filter((file) => file.endsWith(extension));
}

/** Returns what a program prints about a text that it reads from standard input. */
function findings(input: string, command: string, ...options: string[]): string {
  const { error, status, stdout, stderr } = spawnSync(command, options, {
    input,
    encoding: 'utf8',
    timeout: 9000,
  });
  if (error !== undefined) throw error;
  return status === 0 && stderr === '' ? '' : `status ${status}: ${stdout}${stderr}`;
}

const perlFindings = (text: string): string =>
  findings(text, 'perl', '-c').replace(/^status 0: - syntax OK\n$/, '');
function shellFindings(text: string, ...options: string[]): string {
  const shell = text.startsWith('# shellcheck shell=bash\n') ? 'bash' : 'sh';
  return hasShellcheck
    ? findings(text, 'shellcheck', `--shell=${shell}`, ...options, '-')
    : findings(text, shell, '-n');
}

describe('the programs of the guests', () => {
  before(() => {
    if (!hasShellcheck)
      process.stderr.write('note: shellcheck is not installed, so shell programs are only parsed (sh -n)\n');
  });

  const alone = filesEndingIn('.pl').filter(
    (file) => !file.startsWith(writers) && !agentFiles.includes(basename(file)),
  );
  for (const file of alone)
    it(`are valid Perl: ${relative(root, file)}`, () => {
      expect(perlFindings(readFileSync(file, 'utf8'))).to.equal('');
    });

  for (const name of Object.keys(clientPrograms) as (keyof typeof clientPrograms)[])
    it(`are valid Perl: ${name}`, () => {
      expect(perlFindings(clientProgram(name))).to.equal('');
    });

  it('are valid Perl: the agent on a client of a real cluster', () => {
    expect(perlFindings(agentProgram([]))).to.equal('');
  });

  it('use every Perl file of lab/run/writers', () => {
    const used = new Set(Object.values(clientPrograms).flat());
    const files = filesEndingIn('.pl').filter((file) => file.startsWith(writers));
    expect(files.map((file) => basename(file))).to.have.members([...used]);
  });

  for (const file of filesEndingIn('.sh'))
    it(`pass ${hasShellcheck ? 'shellcheck' : 'sh -n'}: ${relative(root, file)}`, () => {
      expect(shellFindings(readFileSync(file, 'utf8'))).to.equal('');
    });

  // A period edition repeats its article, with the article's mistakes. Plans split variables into words on purpose.
  for (const stack of stacks)
    it(`have no warning in the commands of ${stack.name}`, () => {
      const steps = planOf('current', {}, stack).sections.flatMap((section) => section.steps);
      const scripts = steps.flatMap((step) => {
        if (step.kind === 'run') return step.commands.join('\n');
        return step.kind === 'wait' ? step.until : [];
      });
      expect(scripts).to.have.length.above(10);
      const text = ['set -e', ...scripts.map((script) => `(\n${script}\n)`)].join('\n');
      expect(shellFindings(text, '--severity=warning')).to.equal('');
    });

  it('would not pass with a mistake', () => {
    expect(perlFindings('use strict;\n$undeclared = 1;\n')).to.include('Global symbol "$undeclared"');
    expect(perlFindings('use warnings;\nmy $twice; my $twice;\n')).to.include('"my" variable $twice masks');
    expect(shellFindings('#!/bin/sh\nif true; then\n')).to.not.equal('');
    if (hasShellcheck) expect(shellFindings('cp a{,.orig}\n', '--severity=warning')).to.include('SC3009');
    if (hasShellcheck) expect(shellFindings('#!/bin/sh\nrm -r $1\n')).to.include('SC2086');
  });
});
