import { expect } from 'chai';
import { providerCapabilities } from '../../../../lab/provider.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { ensureProviderSupports } from '../../../../lab/stack/provider-support.ts';
import { HostError } from '../../../../lab/util/errors.ts';
import { mixedVersions } from '../../../../scenarios/mixed-versions.ts';
import { filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin, refusalOf } from './planned-twin.ts';

const nfs = filesOf('lost-locks');
const withSystem = (system: string, files = nfs): Files => ({
  ...files,
  'lab.yaml': `twin: { system: ${system} }\n`,
});
const firstUpgraded = withSystem('{ nfs1: debian-13, nfs2: debian-12 }');

/** Returns a folder for each server, as `lab collect` writes them. */
function collected(releases: Record<string, number>): Files {
  const entries = Object.entries(releases).flatMap(([server, release]) => {
    const files = { ...nfs, 'os-release': `PRETTY_NAME="Debian GNU/Linux ${release}"\n` };
    return Object.entries(files).map(([name, text]) => [`${server}/${name}`, text] as const);
  });
  return Object.fromEntries(entries);
}

describe('a twin whose servers run different systems', function () {
  const tools = storedTools(this, 'twin-mixed-systems');
  const twin = (files: Files, set?: Settings) => plannedTwin(tools, files, set);
  const systemsOf = async (files: Files): Promise<string[]> => {
    const { stack } = await twin(files);
    return ['nfs1', 'nfs2', 'sv01'].map((node) =>
      (stack.otherPlatforms?.[node] ?? stack.platform()).name.slice(7, 9),
    );
  };
  /** Returns the nodes of each step whose title matches. */
  const nodesOfSteps = async (files: Files, title: RegExp, set?: Settings): Promise<string[]> => {
    const { stack, settings } = await twin(files, set);
    const steps = stack.plan(settings, { authkeys: 'x' }).sections.flatMap((section) => section.steps);
    return steps.filter((step) => title.test(step.title)).map(({ nodes }) => nodes.join());
  };

  const cases: [string, Files, string[]][] = [
    ['takes the system of each server from lab.yaml', firstUpgraded, ['13', '12', '12']],
    [
      'gives the usual system to a server that is not named',
      withSystem('{ nfs2: debian-13 }'),
      ['12', '13', '12'],
    ],
    ['takes them from the files of the servers', collected({ nfs1: 12, nfs2: 13 }), ['12', '13', '12']],
    [
      'is not mixed if lab.yaml names one system',
      withSystem('debian-13', collected({ nfs1: 12, nfs2: 13 })),
      ['13', '13', '13'],
    ],
    ['is not mixed if twins lack one of the releases', collected({ nfs1: 11, nfs2: 12 }), ['12', '12', '12']],
  ];
  for (const [title, files, expected] of cases)
    it(title, async () => {
      expect(await systemsOf(files)).to.deep.equal(expected);
    });

  it('refuses an unknown server, and an unknown system', async () => {
    expect(await refusalOf(twin(withSystem('{ nsf2: debian-13 }')))).to.include(
      'not a server of this cluster',
    );
    expect(await refusalOf(twin(withSystem('{ nfs2: debian-11 }')))).to.include(
      'expected debian-12 or debian-13',
    );
  });

  it('refuses resources that cannot run on both systems', async () => {
    for (const [example, reason] of [
      ['two-services', 'cannot share the data'],
      ['sbd', 'fence_sbd on the other'],
    ] as const) {
      const files = filesOf(example);
      const server = (await twin(files)).stack.preferredActive();
      expect(await refusalOf(twin(withSystem(`{ ${server}: debian-13 }`, files)))).to.include(reason);
    }
  });

  it('lets the older server make the file system and form the cluster', async () => {
    expect(await nodesOfSteps(firstUpgraded, /^Create the file systems/)).to.deep.equal(['nfs2']);
    expect(await nodesOfSteps(firstUpgraded, /^Start Pacemaker|become the DC/)).to.deep.equal([
      'nfs2',
      'nfs2',
      'nfs1',
    ]);
    expect((await twin(firstUpgraded)).commands).not.to.include('cibadmin --upgrade');
    expect(await nodesOfSteps(nfs, /^Start Pacemaker|become the DC/)).to.deep.equal(['nfs1,nfs2']);
  });

  it('runs the packaged agents, and corrects a bug on request only where the system has it', async () => {
    const ofHandler = /^Patch crm-fence-peer/;
    expect(await nodesOfSteps(firstUpgraded, ofHandler)).to.deep.equal([]);
    expect(await nodesOfSteps(firstUpgraded, ofHandler, { agents: 'corrected' })).to.deep.equal(['nfs1']);
  });

  it('keeps nfsdcld from flooding the log, says so, and leaves that bug in on request', async () => {
    const ofAgent = /control NFS through systemd/;
    expect(await nodesOfSteps(firstUpgraded, ofAgent)).to.deep.equal(['nfs2,nfs1']);
    expect((await twin(firstUpgraded)).standIns).to.match(/nfsserver is corrected.*corrections=none/);
    expect(await nodesOfSteps(firstUpgraded, ofAgent, { corrections: 'none' })).to.deep.equal([]);
    expect(await nodesOfSteps(nfs, ofAgent, { agents: 'packaged' })).to.deep.equal([]);
  });

  it('compares the versions of each server with its own system', async () => {
    const { standIns } = await twin(collected({ nfs1: 12, nfs2: 13 }));
    expect(standIns).to.match(/On nfs1, the twin runs Debian 12 with .*Pacemaker 2\.1\.5/);
    expect(standIns).to.match(/On nfs2, the twin runs Debian 13 with .*Pacemaker 3\.0\.0/);
    expect(standIns).to.include("Linux 13; the twin's nfs2 runs Debian GNU/Linux 13");
    expect(standIns).not.to.include('The twin runs Debian 12 with');
  });

  it('is refused by the providers that use Vagrant', async () => {
    const { stack, settings } = await twin(firstUpgraded);
    const startWith = (name: 'qemu' | 'libvirt' | 'virtualbox') => () => {
      ensureProviderSupports({ name, capabilities: providerCapabilities[name] }, stack, settings);
    };
    expect(startWith('qemu')).not.to.throw();
    for (const name of ['libvirt', 'virtualbox'] as const)
      expect(startWith(name))
        .to.throw(HostError, 'Debian 12 on nfs2 and Debian 13 on nfs1')
        .with.property('hint')
        .that.includes('twin.system');
  });

  it('alone suits the scenario mixed-versions', async () => {
    const mixed = await twin(firstUpgraded);
    expect(mixed.stack.faultTargets(mixed.settings).midUpgrade).to.deep.equal({
      older: 'nfs2',
      newer: 'nfs1',
    });
    expect(mixedVersions.unsuited?.(mixed)).to.equal(undefined);
    expect(mixedVersions.unsuited?.(await twin(nfs))).to.include('the same system');
  });
});
