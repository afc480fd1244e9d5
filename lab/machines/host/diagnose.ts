import { hostArch } from './architecture.ts';
import { bestProvider, type Candidate, type ProviderChoice } from './candidates.ts';
import { imageSpaceMib, labSpaceMib } from './capacity.ts';
import type { Findings } from './findings.ts';
import { kvmProblem } from './kvm.ts';
import { installCommandFor, isOutdated, type FoundRequirement } from './programs.ts';
import { type Requirement } from './requirements.ts';
import { sizeInWords } from '../../util/files/disk-usage.ts';

/** One row of the table that `lab doctor` prints. */
export interface Diagnosed {
  what: string;
  found: string;
  /** `missing` keeps a provider, or the audit, from running; a `note` is only information. */
  verdict: 'ok' | 'missing' | 'note';
  /** The consequence, if any. */
  follows: string;
  /** How to fix it; empty if there is nothing to fix. */
  mend: string;
}

export interface Diagnosis {
  rows: Diagnosed[];
  /** Whether labs can run: with the provider that the user asked for, or else with any provider. */
  ready: boolean;
  /** Missing requirements that a package manager can install. */
  installable: Requirement[];
  /** The provider that the user asked for, or else the default on this host. */
  provider: ProviderChoice;
  /** Rough start-up times, as a sentence. */
  pace: string;
}

const isMissing = ({ verdict }: Diagnosed): boolean => verdict === 'missing';

/** @param asked the provider that the user chose; no other provider then makes the host ready */
export function diagnose(findings: Findings, arch: string = hostArch(), asked?: ProviderChoice): Diagnosis {
  const canRunQemu = findings.host.platform === 'linux' && arch === 'x64';
  const diagnosis = canRunQemu
    ? diagnoseQemuHost(findings, arch, asked)
    : diagnoseVagrantOnlyHost(findings, arch, asked);
  if (findings.machineFolder === undefined) return diagnosis;
  const disk = machineFolderRow(findings.machineFolder);
  if (isMissing(disk) && diagnosis.provider.name !== 'virtualbox') disk.verdict = 'note';
  return { ...diagnosis, rows: [...diagnosis.rows, disk], ready: diagnosis.ready && !isMissing(disk) };
}

function diagnoseQemuHost(findings: Findings, arch: string, asked: ProviderChoice | undefined): Diagnosis {
  const { candidates } = findings;
  const capacity = capacityRows(findings);
  const qemuRows = [
    row('Node.js', findings.nodeVersion, 'ok'),
    ...findings.requirements.map((each) => requirementRow(each, findings)),
    namespaceRow(findings),
    ...capacity,
    kvmRow(findings),
    acceleratorRow(findings),
    virtualTimeRow(findings),
  ];
  const usable = candidates.find((candidate) => candidate.usable);
  const needsQemu = asked === undefined ? usable === undefined : asked.name === 'qemu';
  const rows = [
    ...qemuRows.map((each): Diagnosed =>
      isMissing(each) && !needsQemu && !capacity.includes(each) ? { ...each, verdict: 'note' } : each,
    ),
    ...candidates.map((each) => (each.name === asked?.name ? neededCandidateRow(each) : candidateRow(each))),
  ];
  const best = bestProvider(candidates, 'linux', arch);
  const needsFlag = qemuRows.some(isMissing) && best.name === 'qemu' && usable !== undefined;
  const suggested = needsFlag
    ? { name: usable.name, why: `pass --provider ${usable.name} the first time` }
    : best;
  return {
    rows: [...rows, ...sandboxRows(findings)],
    ready: !rows.some(isMissing),
    installable: findings.requirements.filter(isUnusable).map((each) => each.requirement),
    provider: asked ?? suggested,
    pace: startupTimeText(findings),
  };
}

/**
 * Diagnoses a host on which the provider `qemu` cannot run. Only the Vagrant providers count; on macOS and
 * Windows, only VirtualBox.
 */
function diagnoseVagrantOnlyHost(
  findings: Findings,
  arch: string,
  asked: ProviderChoice | undefined,
): Diagnosis {
  const { candidates, host, nodeVersion } = findings;
  // On macOS, free memory leaves out the caches, so it says little about what is available.
  const capacity = capacityRows(findings).filter(
    ({ what }) => what !== 'memory' || host.platform !== 'darwin',
  );
  const possible = candidates.filter(({ name }) => name === 'virtualbox' || host.platform === 'linux');
  const wanted = possible.filter(({ name }) => asked === undefined || name === asked.name);
  const ready = wanted.some(({ usable }) => usable);
  const lacksLinux = asked?.name === 'libvirt' && host.platform !== 'linux';
  const linux = host.platform === 'win32' && arch === 'x64' ? 'WSL 2' : 'Linux on x86-64';
  return {
    rows: [
      row('Node.js', nodeVersion, 'ok'),
      ...possible.map((each) =>
        !ready && wanted.includes(each) ? neededCandidateRow(each) : candidateRow(each),
      ),
      ...(lacksLinux
        ? [row('provider libvirt', 'needs Linux', 'missing', '', 'use --provider virtualbox')]
        : []),
      ...capacity,
      row(
        'provider qemu',
        'needs Linux on x86-64',
        asked?.name === 'qemu' ? 'missing' : 'note',
        `for virtual time, replays and hunts, run lab in ${linux}`,
      ),
    ],
    ready: ready && !capacity.some(isMissing),
    installable: [],
    provider: asked ?? bestProvider(candidates, host.platform, arch),
    pace: 'The first start downloads about 600 MB from Debian and builds a Vagrant box. Later clusters are cloned from that box.',
  };
}

function row(what: string, found: string, verdict: Diagnosed['verdict'], follows = '', mend = ''): Diagnosed {
  return { what, found, verdict, follows, mend };
}

function isUnusable(found: FoundRequirement): boolean {
  return found.where === undefined || isOutdated(found);
}

function requirementRow(found: FoundRequirement, { host }: Findings): Diagnosed {
  const { requirement, where, version } = found;
  const what = requirement.name.split('/').at(-1) ?? requirement.name;
  if (!isUnusable(found)) return row(what, version ?? where ?? '', 'ok');
  const mend = installCommandFor([requirement], host);
  if (where === undefined) return row(what, 'not installed', 'missing', `it ${requirement.why}`, mend);
  return row(
    what,
    `${version ?? ''} (${where})`,
    'missing',
    `too old; lab needs ${requirement.version?.least ?? ''} or newer`,
    'install a newer version, or use a newer release of this system',
  );
}

/** The built-in stacks need namespaces only to build the system image. Once it exists, they run without. */
function namespaceRow({ namespaces, imageIsBuilt }: Findings): Diagnosed {
  const what = 'namespaces';
  if (namespaces === 'allowed') return row(what, 'allowed', 'ok');
  if (namespaces === 'not tested')
    return row(what, 'not tested', 'note', 'the required programs are missing');
  const follows = `the system image cannot be built: ${namespaces.why}`;
  return row(what, 'refused', imageIsBuilt ? 'note' : 'missing', follows, namespaces.remedy);
}

/**
 * The audit and twins need namespaces every time. The built-in stacks run without them, so the host still
 * counts as ready.
 */
function sandboxRows({ sandboxRefusal: refusal }: Findings): Diagnosed[] {
  if (refusal === undefined) return [];
  const follows = `they need namespaces every time: ${refusal.why}`;
  return [row('audit and twins', 'not possible', 'missing', follows, refusal.remedy)];
}

function capacityRow(what: string, freeMib: number, neededMib: number, mend: string): Diagnosed {
  const found = `${sizeInWords(freeMib * 2 ** 20)} free`;
  return freeMib >= neededMib
    ? row(what, found, 'ok')
    : row(what, found, 'missing', `a cluster needs ${sizeInWords(neededMib * 2 ** 20)}`, mend);
}

function machineFolderRow(folder: NonNullable<Findings['machineFolder']>): Diagnosed {
  if (folder === 'unknown')
    return row('disk for VirtualBox', 'not checked', 'note', 'cannot read its default machine folder');
  const mend = 'free some space, or use a larger disk: VBoxManage setproperty machinefolder FOLDER';
  return capacityRow(`disk for VirtualBox (${folder.path})`, folder.freeMib, labSpaceMib, mend);
}

function capacityRows({ capacity, folders, neededMemoryMib, imageIsBuilt }: Findings): Diagnosed[] {
  const cores = String(capacity.cores);
  return [
    capacityRow(
      'memory',
      capacity.memoryMib,
      neededMemoryMib,
      "close other programs, or stop other clusters with 'lab down --all'",
    ),
    capacityRow(
      `disk for images (${folders.cache})`,
      capacity.cacheMib,
      imageIsBuilt ? 0 : imageSpaceMib,
      'free some space, or set XDG_CACHE_HOME to a folder on a larger disk',
    ),
    capacityRow(
      `disk for clusters (${folders.labs})`,
      capacity.labsMib,
      labSpaceMib,
      "free some space, e.g. with 'lab down --all --purge'",
    ),
    capacity.cores < 2
      ? row('CPU cores', cores, 'note', 'four machines share one core, so takeovers take longer')
      : row('CPU cores', cores, 'ok'),
  ];
}

function kvmRow({ kvm, host }: Findings): Diagnosed {
  if (kvm === 'usable') return row('/dev/kvm', 'usable', 'ok');
  const slow = 'machines run in software emulation, which is slower';
  const found = kvm === 'absent' ? 'not found' : 'no permission';
  return row('/dev/kvm', found, 'note', slow, kvmProblem(kvm, host.root).hint);
}

const candidateTitles = { virtualbox: 'VirtualBox with Vagrant', libvirt: 'libvirt with Vagrant' };

function candidateRow({ name, usable, found, why, hint, further = [], warning }: Candidate): Diagnosed {
  const what = candidateTitles[name];
  const seen = found.length === 0 ? 'not found' : found.join(', ');
  if (warning !== undefined && usable) return row(what, seen, 'note', warning.why, warning.hint);
  if (usable) return row(what, seen, 'ok');
  const reasons = [why, ...further.map((each) => each.why), warning?.why].filter(Boolean);
  return row(what, seen, 'note', reasons.join('; '), [hint, ...further.map((each) => each.hint)].join('; '));
}

/** Returns the row of a provider without which no cluster can run. */
function neededCandidateRow(candidate: Candidate): Diagnosed {
  const diagnosed = candidateRow(candidate);
  return candidate.usable ? diagnosed : { ...diagnosed, verdict: 'missing' };
}

function acceleratorRow({ accelerator }: Findings): Diagnosed {
  if (accelerator.name === null) return row('accelerator', 'not tested', 'note', accelerator.why);
  const found = accelerator.name === 'kvm' ? 'KVM' : `TCG, ${accelerator.threads}-threaded`;
  return row('accelerator', found, 'ok', accelerator.why);
}

function virtualTimeRow({ virtualTimeRefusal: why, hasInstantFlushes, accelerator }: Findings): Diagnosed {
  if (why !== undefined) return row('virtual time', 'not possible', 'note', why);
  const used = accelerator.name === null ? 'used unless KVM works' : 'used';
  const when = accelerator.name === 'kvm' ? 'with --time virtual' : used;
  if (hasInstantFlushes !== true) return row('virtual time', 'possible', 'ok', when);
  return row(
    'virtual time',
    'possible',
    'note',
    `${when}; this QEMU cannot delay disk flushes, so they take 0 ms`,
  );
}

function startupTimeText({ accelerator, imageIsBuilt, capacity }: Findings): string {
  const image = imageIsBuilt ? '' : ', plus one to three minutes to build the system image';
  if (accelerator.name === null)
    return `The first start takes one to three minutes${image}. Later ones take seconds.`;
  if (accelerator.name === 'kvm')
    return `The first start takes about a minute${image}. Later ones take a few seconds.`;
  const cores = capacity.cores === 1 ? 'one core' : `${capacity.cores} cores`;
  return (
    `With software emulation on ${cores}, the first start takes about two minutes${image}. ` +
    'Later ones take about ten seconds, and the scenario hard-halt about two minutes.'
  );
}
