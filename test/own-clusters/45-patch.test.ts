// Tries patches with git and patch, and their commands with Pacemaker's own tools on a simulated cluster.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect } from 'chai';
import { xmlOf, type Element } from '../../lab/util/xml/element.ts';
import { inSandbox } from '../../lab/own-cluster/tools/sandbox.ts';
import type { FileChange } from '../../lab/own-cluster/patch/change.ts';
import {
  awkwardFiles,
  inCrm,
  languages,
  pacemakerSettings,
  recipes,
  withoutGroup,
} from '../unit/own-cluster/patch/clusters.ts';
import {
  allChanges,
  audited,
  filesIn,
  ownSteps,
  patched,
  setting,
} from '../unit/own-cluster/patch/patched.ts';
import { clusterOf } from '../unit/provisioners/twin/planned-twin.ts';
import { edited, filesOf, folderWith, published, sandbox, tools, type Files } from './files.ts';
import { ofStage, type OperatorStep } from '../../lab/results/change-plan.ts';

const { signal } = new AbortController();
const program = (name: string): string =>
  readFileSync(new URL(`../../lab/own-cluster/tools/${name}`, import.meta.url), 'utf8');

/** Starts a simulated cluster, runs the commands, and returns its configuration and what it would stop. */
const simulation = `${program('common.py')}${program('ask-scheduler.py').replace(/^try:[^]*/m, '')}
cib = ElementTree.fromstring(empty)
cib[0] = ElementTree.fromstring(request['configuration'])
schema = cib.get('validate-with')
cib.set('have-quorum', '1')
for number, node in enumerate(['nfs1', 'nfs2'], 1):
    child(cib.find('configuration/nodes'), 'node', str(number), uname=node)
    set_membership(cib, node, True)
carry_out('start', cib)
cib.set('validate-with', schema)
ElementTree.ElementTree(cib).write('/tmp/cib.xml')
write('/tmp/crm.conf', '[core]\\nignore_missing_metadata = yes\\n')
# The tools work on a file, on a machine that is no node, and has neither fence agents nor lab's portblock.
wrappers = """pcs() { case "$*" in stonith*|*ocf:lab:*) set -- "$@" --force; esac; command pcs -f $CIB_file "$@"; }
crm() { command crm --force "$@"; }
crm_attribute() { command crm_attribute "$@" --node nfs1; }
"""
ends = [run('sh', '-exc', wrappers + each, CIB_file='/tmp/cib.xml', CRM_CONFIG_FILE='/tmp/crm.conf') for each in request['commands']]
cib = ElementTree.parse('/tmp/cib.xml').getroot()
stopped = [each['resource'] for each in plan('after', cib)[0] if each['operation'] == 'stop' and each['resource']]
answer({'error': ''.join(end.stdout + end.stderr for end in ends if end.returncode), 'stopped': stopped,
        'xml': ElementTree.tostring(cib.find('configuration'), encoding='unicode')})
`;

/** Returns what a configuration means, without the ids that the tools make up. */
async function meaningOf(files: Files): Promise<unknown> {
  const { cib } = (await clusterOf(await tools(), files)).configurations[0];
  const pairs = (options: readonly { name: string; value: string }[] = []): string[] =>
    options
      .flatMap(({ name, value }) => (/^(?:id|maintenance-mode)$/.test(name) ? [] : `${name}=${value}`))
      .sort();
  return {
    defaults: [cib?.properties, cib?.defaults, cib?.operationDefaults].map(pairs),
    resources: cib?.resources
      .map(({ id, agent, params, meta, operations, parents }) => ({
        id,
        agent,
        options: [params, meta, parents[0]?.meta].map(pairs),
        operations: operations.map(pairs).map(String).sort(),
      }))
      .sort((a, b) => a.id.localeCompare(b.id)),
    group: cib?.resources.flatMap(({ id, parents }) => (parents.length > 0 ? id : [])),
    constraints: cib?.constraints.map(({ kind, leader, follower }) => [kind, leader, follower].join()).sort(),
  };
}

/** Runs Pacemaker's commands among these steps. The check of each must fail before it, and succeed afterwards. */
async function simulated(configuration: Element | undefined, steps: readonly OperatorStep[], functions = '') {
  // The simulated cluster has no daemons that could refresh a resource.
  const commands = steps
    .filter(({ command }) => /^(?:crm|pcs|cibadmin)/.test(command) && !command.includes('--refresh'))
    .map(({ command, check }) => {
      return `${functions}\n! { ${check}; } || exit 1\n${command}\n${check}`;
    });
  const request = { configuration: xmlOf(configuration ?? expect.fail('no CIB')), commands };
  const output = await inSandbox(
    await sandbox(),
    ['python3', '-c', simulation],
    JSON.stringify(request),
    signal,
  );
  const { error, stopped, xml } = JSON.parse(output) as { error: string; stopped: string[]; xml: string };
  expect(error).to.equal('');
  return { stopped, meaning: await meaningOf({ 'cib.xml': `<cib>${xml}</cib>` }) };
}

async function expectCommandsMatch(files: Files, changes: FileChange[]): Promise<void> {
  const patch = await patched(await tools(), files, ...changes);
  const plan = await patch.plan();
  const commands = ownSteps(plan.commands);
  const undo = plan.stages
    .toReversed()
    .flatMap(({ number }) => ownSteps(ofStage(plan.undo.commands, number)));
  const configuration = patch.cluster.configurations[0].cib?.configuration;
  const { stopped, meaning } = await simulated(configuration, commands, plan.functions);
  expect(meaning).to.deep.equal(await meaningOf(patch.files));
  expect((await simulated(configuration, [...commands, ...undo], plan.functions)).meaning).to.deep.equal(
    await meaningOf(files),
  );
  const announced = new Set(
    commands
      .filter(({ title }) => title.includes('maintenance'))
      .flatMap(({ restarts }) => restarts?.split(', ') ?? []),
  );
  // A fence device restarts for a new parameter, which no client notices.
  expect([...new Set(stopped)].filter((id) => id !== 'power')).to.have.members([...announced]);
}

describe('a patch', () => {
  for (const [name, { files, set }] of Object.entries(awkwardFiles))
    it(`applies with git and with patch to ${name}`, async () => {
      const { diff, folder } = await patched(await tools(), files, setting(...set));
      for (const [file = '', ...args] of [
        ['git', 'apply', '--whitespace=nowarn'],
        ['patch', '-p1'],
      ]) {
        const cwd = folderWith(files);
        execFileSync(file, args, { cwd, input: diff, timeout: 60_000 });
        expect(filesIn(cwd, 'latin1'), file).to.deep.equal(filesIn(folder, 'latin1'));
      }
    });

  for (const [name, files] of Object.entries(languages)) {
    it(`has commands that do what its diff does, and restart what they announce, in ${name} [long]`, async () => {
      await expectCommandsMatch(files, [
        setting(...pacemakerSettings),
        setting('nfsd.nfs_server_scope=nfs'),
        ...recipes,
      ]);
    });

    it(`has such commands for constraints in ${name} [long]`, async () => {
      await expectCommandsMatch(withoutGroup(files), recipes);
    });
  }

  it('has commands that set a parameter whose value looks like options [long]', async () => {
    const files = edited(inCrm, 'crm.txt', 'nfsd nfsserver', '$& params nfsd_args="-L 90 -G 90"');
    await expectCommandsMatch({ ...files, 'nfs.conf': '[nfsd]\n' }, [setting('nfs.leaseTime=30')]);
  });

  for (const kind of ['address-last', 'portblock'])
    it(`announces what ${kind} alone restarts [long]`, async () => {
      await expectCommandsMatch(
        inCrm,
        recipes.filter(({ recipe }) => recipe?.kind === kind),
      );
    });

  for (const name of [...published, 'all-heartbeat', 'pacemaker-iscsi'])
    it(`removes findings of ${name}, and adds no problem [long]`, async () => {
      const files = filesOf(name);
      const changes = await allChanges(await tools(), files);
      const patch = await patched(await tools(), files, ...changes);
      const problemsIn = async (some: Files) =>
        (await audited(await tools(), some)).findings.flatMap(({ id, severity }) =>
          severity === 'note' ? [] : id,
        );
      const others = (await problemsIn(files)).filter((id) => !changes.some(({ finding }) => finding === id));
      expect(patch.unpatched).to.deep.equal([]);
      expect(await problemsIn(patch.files)).to.have.members(others);
    });
});
