import { posix } from 'node:path';
import { importsIn } from '../import-graph.ts';

/**
 * Which folder may import which. A folder may always import itself; a file or folder that is named here has
 * its own rules, and is not part of the folder around it. The command line, the tests and the bench may
 * import everything but each other.
 */
export const mayImport: Readonly<Record<string, string>> = {
  // the contracts: what a stack, a scenario, a fault, a check, a writer and a provider are
  'lab/stack.ts':
    'lab/machines lab/stack/plans lab/machines/platforms lab/probe.ts lab/provider.ts lab/results lab/stack',
  'lab/scenario.ts':
    'lab/check.ts lab/fault.ts lab/machines lab/stack/plans lab/provider.ts lab/results lab/stack lab/stack.ts lab/results/state',
  'lab/rehearsed-plan.ts': 'lab/scenario.ts',
  'lab/fault.ts': 'lab/provider.ts lab/results',
  'lab/check.ts': 'lab/results lab/util',
  'lab/probe.ts': 'lab/provider.ts lab/results',
  'lab/provider.ts': 'lab/machines/fabric lab/machines lab/machines/platforms lab/util',

  // what they are made of
  'lab/util': '',
  'lab/results': 'lab/util',
  'lab/results/state': 'lab/results lab/util',
  'lab/software': 'lab/results lab/results/state lab/stack lab/stack.ts lab/util',
  'lab/explain': 'lab/results lab/results/state lab/software lab/util',
  'lab/advice': 'lab/explain lab/own-cluster/audit lab/results lab/results/state lab/software lab/util',
  'lab/machines': 'lab/util',
  'lab/machines/platforms': 'lab/util',
  'lab/stack/plans': 'lab/util',
  'lab/machines/host': 'lab/util',
  'lab/machines/fabric': 'lab/machines lab/util',
  'lab/stack':
    'lab/stack/plans lab/machines/platforms lab/probe.ts lab/provider.ts lab/results lab/stack.ts lab/util',
  'lab/vagrantfile':
    'lab/machines/fabric lab/machines lab/stack/plans lab/machines/platforms lab/machines/host lab/stack lab/stack.ts lab/util',
  'Vagrantfile.ts': 'lab/machines lab/vagrantfile',

  // a user's own cluster: reading its files, and finding problems in them
  'lab/own-cluster':
    'lab/machines/platforms lab/providers/qemu lab/software lab/stack lab/stack.ts lab/stack/plans lab/util',
  'lab/own-cluster/audit': 'lab/own-cluster lab/util',
  'lab/own-cluster/patch':
    'lab/own-cluster lab/own-cluster/audit lab/results lab/software lab/stack.ts lab/stack/plans lab/util',
  'lab/own-cluster/change-plan': 'lab/own-cluster lab/own-cluster/patch lab/results lab/software lab/util',

  // what the package exports
  'index.ts':
    'lab/check.ts lab/checks lab/fault.ts lab/faults lab/machines lab/stack/plans lab/provider.ts lab/results lab/scenario.ts lab/stack ' +
    'lab/stack.ts lab/results/state provisioners',

  // implementations of the contracts
  provisioners:
    'lab/own-cluster/audit lab/own-cluster/patch lab/own-cluster lab/real-cluster lab/software ' +
    'lab/machines/fabric lab/machines lab/stack/plans lab/machines/platforms lab/probe.ts lab/provider.ts lab/results lab/stack lab/stack.ts lab/util',
  scenarios:
    'lab/check.ts lab/checks lab/fault.ts lab/faults lab/machines lab/scenario.ts lab/software lab/stack lab/results/state lab/util ' +
    'lab/own-cluster/change-plan lab/rehearsed-plan.ts',
  'lab/faults': 'lab/machines/fabric lab/fault.ts lab/machines lab/provider.ts lab/stack lab/util',
  'lab/checks': 'lab/check.ts lab/explain lab/results lab/results/state lab/util',
  'lab/run/writers': 'lab/machines lab/probe.ts lab/provider.ts lab/results lab/stack lab/stack.ts lab/util',
  'lab/providers':
    'lab/machines/fabric lab/machines/host lab/machines lab/machines/platforms lab/provider.ts lab/util ' +
    'lab/providers/libvirt lab/providers/qemu lab/providers/vagrant lab/providers/virtualbox ' +
    'lab/providers/vagrant/hypervisor.ts',
  'lab/providers/qemu':
    'lab/machines/fabric lab/machines/host lab/machines lab/machines/platforms lab/provider.ts lab/util',
  'lab/providers/vagrant':
    'Vagrantfile.ts lab/machines/fabric lab/machines/host lab/machines lab/machines/platforms lab/provider.ts lab/util ' +
    'lab/providers/qemu lab/providers/vagrant/hypervisor.ts',
  'lab/providers/vagrant/hypervisor.ts': 'lab/machines',
  'lab/providers/libvirt': 'lab/machines/host lab/machines lab/providers/vagrant/hypervisor.ts lab/util',
  'lab/providers/virtualbox':
    'lab/machines/host lab/machines lab/provider.ts lab/providers/vagrant/hypervisor.ts lab/util',

  // running, keeping, judging and showing
  'lab/run/analysis': 'lab/results lab/scenario.ts lab/stack',
  'lab/run/inspection': 'lab/machines lab/own-cluster lab/provider.ts lab/results lab/util',
  'lab/run/cluster':
    'lab/explain lab/fault.ts lab/machines lab/machines/fabric lab/provider.ts lab/results lab/results/state lab/run/inspection lab/software ' +
    'lab/stack lab/stack.ts lab/stack/plans lab/util',
  'lab/run/observe':
    'lab/explain lab/fault.ts lab/machines lab/machines/fabric lab/probe.ts lab/provider.ts lab/results lab/results/state lab/run/cluster ' +
    'lab/run/writers lab/software lab/stack lab/stack.ts lab/util',
  'lab/run/stage':
    'lab/checks lab/explain lab/fault.ts lab/machines lab/probe.ts lab/provider.ts lab/results lab/results/state lab/run/cluster lab/run/inspection ' +
    'lab/run/observe lab/run/writers lab/scenario.ts lab/stack lab/stack.ts lab/util',
  'lab/run/record':
    'lab/check.ts lab/checks lab/explain lab/probe.ts lab/provider.ts lab/results lab/results/state lab/run/analysis lab/run/cluster ' +
    'lab/run/observe lab/run/stage lab/run/writers lab/scenario.ts lab/software lab/stack lab/stack.ts lab/store lab/util',
  // Every site is run by these two.
  'lab/run/site.ts': 'lab/check.ts lab/results lab/run/observe lab/run/record',
  'lab/run/make-run.ts': 'lab/results lab/run/observe lab/run/record lab/run/site.ts lab/util',
  'lab/run':
    'lab/provider.ts lab/run/make-run.ts lab/run/site.ts lab/results lab/run/cluster lab/run/inspection lab/run/observe lab/run/record lab/run/stage lab/scenario.ts lab/stack lab/store lab/util',
  // It may import no provider and no fault, so nothing that changes a machine is within its reach.
  'lab/real-cluster':
    'lab/checks lab/run/make-run.ts lab/run/site.ts lab/machines lab/own-cluster lab/probe.ts lab/results lab/results/state lab/run/analysis lab/run/inspection lab/run/observe lab/run/record lab/run/writers lab/software lab/stack lab/stack.ts lab/util',
  // It joins the faults of a lab with the observers of a real cluster.
  'lab/own-vagrant':
    'lab/checks lab/fault.ts lab/faults lab/machines lab/machines/host lab/machines/platforms lab/provider.ts ' +
    'lab/providers lab/providers/libvirt lab/providers/vagrant lab/providers/vagrant/hypervisor.ts lab/providers/virtualbox ' +
    'lab/real-cluster lab/results lab/run lab/run/cluster lab/run/observe lab/run/record lab/run/stage lab/scenario.ts lab/stack lab/stack.ts ' +
    'lab/run/make-run.ts lab/run/site.ts lab/util provisioners',
  'lab/campaigns/workers':
    'lab/machines/host lab/machines lab/provider.ts lab/providers lab/results lab/run lab/run/cluster lab/run/inspection ' +
    'lab/run/record lab/run/stage lab/rehearsed-plan.ts lab/scenario.ts lab/stack lab/stack.ts lab/util',
  'lab/campaigns/scheduler': 'lab/util',
  'lab/campaigns':
    'lab/campaigns/scheduler lab/results lab/run/record lab/run/stage lab/scenario.ts lab/stack lab/util',
  'lab/campaigns/hunt':
    'lab/campaigns/scheduler lab/campaigns/workers lab/machines lab/run/cluster lab/run/record lab/store ' +
    'lab/own-cluster/audit lab/check.ts lab/explain lab/checks lab/fault.ts lab/faults lab/results lab/scenario.ts lab/stack lab/results/state lab/util',
  'lab/campaigns/tune':
    'lab/advice lab/campaigns/scheduler lab/campaigns/workers lab/check.ts lab/checks lab/own-cluster lab/results lab/run/cluster ' +
    'lab/run/observe lab/run/record lab/rehearsed-plan.ts lab/scenario.ts lab/software lab/stack lab/stack.ts lab/store lab/util',
  'lab/store': 'lab/results lab/software lab/util',
  'lab/campaigns/nightly/regressions': 'lab/results lab/store lab/util',
  'lab/campaigns/nightly':
    'lab/machines/host lab/campaigns/nightly/regressions lab/machines lab/stack/plans lab/provider.ts lab/results lab/run/cluster lab/run/record lab/scenario.ts lab/stack lab/stack.ts ' +
    'lab/store lab/util lab/campaigns/scheduler lab/campaigns/workers',
  reports: 'lab/advice lab/explain lab/own-cluster/audit lab/results lab/results/state lab/software lab/util',
};

/**
 * The layers within a folder, the lowest first. A layer imports only from itself and from lower ones. The
 * files of the folder that are in none of them are at the place of `*`, or else below all.
 */
const layers: Readonly<Record<string, string>> = {
  'lab/own-cluster': 'tools shell formats input read audit patch change-plan',
  'lab/own-cluster/patch': 'edits *',
  'provisioners/twin': 'basics layout machines storage fencing services heartbeat keepalived pacemaker *',
};

function pointsUpward(file: string, imported: string): boolean {
  return Object.entries(layers).some(([folder, names]) => {
    const order = names.split(' ');
    const rankOf = (path: string): number =>
      order.indexOf(order.find((name) => path.startsWith(`${folder}/${name}/`)) ?? '*');
    const isWithin = [file, imported].every((path) => path.startsWith(`${folder}/`));
    return isWithin && rankOf(imported) > rankOf(file);
  });
}

const places = [...Object.keys(mayImport), 'lab/cli', 'test', 'bench'].sort((a, b) => b.length - a.length);

/** Returns the entry of the table that a path belongs to: the longest one that leads to it. */
const placeOf = (path: string): string | undefined =>
  places.find((place) => path === place || path.startsWith(`${place}/`));

function isAllowed(from: string | undefined, to: string | undefined): boolean {
  if (from === 'test' || from === 'bench') return true;
  if (from === undefined || to === undefined) return false;
  if (from === to) return true;
  const allowed = from === 'lab/cli' ? Object.keys(mayImport) : (mayImport[from] ?? '').split(' ');
  return allowed.includes(to);
}

/** Returns the rules about imports that a source file breaks. Its path starts at the root of the project. */
export function brokenImportRules(file: string, source: string): string[] {
  const from = placeOf(file);
  const broken = importsIn(source).flatMap(({ path }) => {
    const imported = posix.join(posix.dirname(file), path);
    if (!isAllowed(from, placeOf(imported))) return `${file} may not import ${imported} (see mayImport)`;
    return pointsUpward(file, imported) ? `${file} may not import ${imported} (see layers)` : [];
  });
  if (file !== 'index.ts' && /^export (?:type )?(?:\*|\{[^}]*\} from )/m.test(source))
    broken.push(`${file} is a barrel; import from the file that defines a name`);
  const mayLoadLate = from === 'lab/cli' || from === 'test' || from === 'bench';
  if (!mayLoadLate && /\bimport\(/.test(source))
    broken.push(`${file} calls import(), which slips past these rules; only the command line may`);
  return broken;
}
