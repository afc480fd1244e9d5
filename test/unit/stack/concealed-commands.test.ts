import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { clusterHash } from '../../../lab/campaigns/hunt/same-hunt.ts';
import { sameSettings } from '../../../lab/results/nights/night.ts';
import type { LabSpec } from '../../../lab/run/cluster/spec.ts';
import { axesOf, cellsOf } from '../../../lab/stack/settings-grid.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { HostError } from '../../../lab/util/errors.ts';
import { wholeCommand } from '../../../lab/util/files/private-commands.ts';
import { stateFolder } from '../../../lab/util/files/state-folder.ts';
import { outputHider } from '../../../lab/util/text/command-output.ts';
import { idsIn, mayBeSame } from '../../../lab/util/text/hidden-id.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';

const settingsWith = (command: string) => resolveSettings(heartbeatSarge, { client: { command } });
const concealed = (command: string) => String(settingsWith(command)['client.command']);
const fileOf = (text: string) => join(stateFolder(process.env), 'commands', idsIn(text).join());

function onOtherComputer<T>(work: () => T): T {
  const own = process.env['XDG_STATE_HOME'] ?? '';
  process.env['XDG_STATE_HOME'] = `${own}-other`;
  try {
    return work();
  } finally {
    process.env['XDG_STATE_HOME'] = own;
  }
}

describe("the user's command in the settings of a run", () => {
  const [command, other] = ['mysql -h db -psesame', 'mysql -h db -pbarley'];

  it('has only its harmless words and an id, and is whole in a private file', () => {
    const text = concealed(command);
    expect(text).to.match(/^mysql -h db … #id:[\da-f]{16}$/);
    expect([wholeCommand(text), concealed(text), concealed(command)]).to.deep.equal([command, text, text]);
    if (process.platform !== 'win32') expect(statSync(fileOf(text)).mode & 0o777).to.equal(0o600);
    expect(concealed('./insert.sh')).to.equal('./insert.sh');
  });

  it('has an id that nobody can calculate without the key', () => {
    const hashOf = (text: string) => text.slice(-12);
    expect(hashOf(onOtherComputer(() => concealed(command)))).to.not.equal(hashOf(concealed(command)));
  });

  it('says what to do if its file is missing, and runs no other command in its place', () => {
    const text = concealed('mysql -h gone -psesame');
    rmSync(fileOf(text));
    expect(() => concealed(text))
      .to.throw(HostError, `${fileOf(text)} with the rest is missing`)
      .with.property('hint')
      .that.contains('copy that file');
    writeFileSync(fileOf(text), 'mysql -h gone -psesame\n');
    expect(wholeCommand(text)).to.equal('mysql -h gone -psesame');
    expect(() => wholeCommand(text.replace('gone', 'new'))).to.throw('has another command');
  });

  it('differs from one with other hidden words, in a night and in a hunt', () => {
    const hunt = (each: string) =>
      clusterHash({ stack: heartbeatSarge, settings: settingsWith(each) } as LabSpec);
    expect(sameSettings(settingsWith(command), settingsWith(other))).to.equal(false);
    expect(mayBeSame(hunt(command), hunt(other))).to.equal(false);
    expect(
      mayBeSame(
        hunt(command),
        onOtherComputer(() => hunt(command)),
      ),
    ).to.equal(true);
  });

  it('is compared by its harmless words with one of another computer, or of an older release', () => {
    const here = settingsWith(command);
    const compared = (each: string) => [
      sameSettings(
        here,
        onOtherComputer(() => settingsWith(each)),
      ),
      sameSettings(here, { ...here, 'client.command': each }),
    ];
    expect(compared(command)).to.deep.equal([true, true]);
    expect(compared('mysql -h db2 -psesame')).to.deep.equal([false, false]);
  });

  it('gives a sweep one combination for each command, and no secret even in an error', () => {
    const sweep = (...more: string[]) => {
      const set = [`client.command=${command}`, `client.command=${other}`, ...more];
      return cellsOf(heartbeatSarge, {}, axesOf(heartbeatSarge, set));
    };
    expect(sweep().map(({ at }) => at['client.command'])).to.deep.equal([command, other].map(concealed));
    expect(() => sweep('deadtime=x')).to.throw(/^(?!.*sesame).*not valid/s);
    expect(() => concealed(`x ${'sesame'.repeat(2000)}`)).to.throw("'client.command=x …' is not valid");
  });

  it('has its hidden words removed from its output', () => {
    const hide = outputHider([command, "./verify.sh 'a+b!c' https://db/?k=0pen5esame"]);
    expect(hide('mysql: access denied for sesame, a+b!c and "x0pen5esame" on db')).to.equal(
      'mysql: access denied for …, … and "…" on db',
    );
  });
});
