import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { inFolder, runLab } from './run-lab.ts';

describe('what people type', function () {
  this.timeout(60_000);
  const night = '--scenarios hard-halt --provider qemu --time real --seed 1';
  const pairs: [typed: string, documented: string][] = [
    ['list scenarios --no-color', 'list scenarios --no-colour'],
    [
      `nightly --dry-run --stack heartbeat-sarge ${night} --format github`,
      `nightly --list --stacks heartbeat-sarge ${night} --format github`,
    ],
    ['scenario hard-halt --dry-run --max-stall 15s', 'scenario hard-halt --check --max-stall 15'],
    ['prune --images --dry-run', 'prune --images'],
    ['plan heartbeat-sarge --set auto_failback=off', 'plan heartbeat-sarge --set autoFailback=off'],
    ['up heartbeat-sarge --dry-run', 'up heartbeat-sarge --check'],
    ['baseline reset --out . --dry-run', 'baseline reset --out .'],
  ];

  for (const [typed, documented] of pairs)
    it(`does the same as the documented spelling: lab ${typed}`, () =>
      inFolder(async (folder) => {
        const expected = await runLab(folder, documented.split(' '));
        expect(expected.code, expected.stderr).to.equal(0);
        expect(await runLab(folder, typed.split(' '))).to.deep.equal(expected);
      }));

  it('never deletes with --dry-run', () =>
    inFolder(async (folder) => {
      const { code, stderr } = await runLab(folder, ['prune', '--keep', '1', '--dry-run', '--yes']);
      expect([code, stderr]).to.satisfy(
        ([status, text]: [number, string]) => status === 64 && text.includes('cannot be used with'),
      );
    }));

  it('never accepts a night with --dry-run', () =>
    inFolder(async (folder) => {
      const { stderr } = await runLab(folder, ['baseline', 'accept', '--out', '.', '--dry-run']);
      expect(stderr).to.include('--dry-run cannot be used with accept');
    }));

  it('reads the settings of a measurement in any spelling, but takes none of a cluster', () =>
    inFolder(async (folder) => {
      const errorOf = async (setting: string) =>
        (await runLab(folder, ['measure', '.', '--set', setting])).stderr;
      expect(await errorOf('probe.interval_ms=soon')).to.include("probe.intervalMs='soon'");
      expect(await errorOf('auto_failback=off')).to.include("lab measure has no setting 'auto_failback'");
    }));

  it('suggests the scenarios that inject a fault, besides those with a similar name', () =>
    inFolder(async (folder) => {
      const hintFor = async (name: string) =>
        (await runLab(folder, ['scenario', name])).stderr.split('hint: ')[1];
      expect(await hintFor('link-cut')).to.equal(
        'link-cut is a fault; it is injected by service-cable-cut, link-flap; similar names: one-link-cut, cluster-link-cut\n',
      );
      expect(await hintFor('link-cu')).to.match(/^did you mean /);
    }));

  it('shows the steps of a scenario as it has read them', () =>
    inFolder(async (folder) => {
      writeFileSync(
        join(folder, 'mine.yaml'),
        'title: Mine\nsteps:\n  - { wait: 5, do: power-off, on: standby }\n',
      );
      const { stdout } = await runLab(folder, ['scenario', './mine.yaml', '--check']);
      expect(stdout).to.include('\n  1. 5 s later, the second server loses power\n');
    }));

  it('names an unknown command after help', () =>
    inFolder(async (folder) => {
      expect((await runLab(folder, ['help', 'nosuch'])).stderr).to.include("unknown command 'nosuch'");
    }));
});
