// Since version 21, a record states its kind, and a failed check states its harm.
import type { Harm } from '../../results/harms.ts';
import type { CheckResult, RunKind } from '../../results/record.ts';
import type { OlderRecord } from './older-record.ts';

/** The checks that version 20 had. */
const harmsByCheck = new Map<string, Harm>([
  ['no-acknowledged-write-lost', 'lost-writes'],
  ['loss-within-rpo', 'lost-writes'],
  ['never-two-active', 'two-active'],
  ['one-primary', 'two-active'],
  ['replicas-identical', 'replicas-differ'],
  ['no-kernel-crash', 'kernel-crash'],
  ['no-failed-operation', 'failed-writes'],
  ['locks-kept', 'lost-lock'],
  ['no-mutual-fencing', 'mutual-fencing'],
  ['service-stays', 'needless-takeover'],
  ['served-when-owed', 'no-service'],
  ['service-returns', 'no-service'],
  ['clients-resume', 'no-service'],
  ['stall-within-budget', 'long-stall'],
  ['stall-when-owed', 'long-stall'],
  ['redundancy-restored', 'needs-operator'],
  ['came-to-rest', 'never-at-rest'],
]);

export function withKindAndHarms(record: OlderRecord): OlderRecord {
  return {
    ...record,
    kind: kindOf(record),
    ...(wasTrial(record) && { isTrial: true }),
    checks: record.checks.map(withHarm),
  };
}

function kindOf({ measurement, provider }: OlderRecord): RunKind {
  if (measurement === undefined) return 'built';
  return provider === 'libvirt' || provider === 'virtualbox' ? 'project' : 'real';
}

/** Any other run on a built cluster either broke, or went on to read the versions and to collect the logs. */
function wasTrial({ broken, measurement, final, versions, files, windows }: OlderRecord): boolean {
  const hasReadNothing = final === null && Object.keys(versions).length === 0 && files.length === 0;
  return broken === null && measurement === undefined && windows.length === 1 && hasReadNothing;
}

export function withHarm(result: CheckResult): CheckResult {
  const harm = result.verdict === 'fail' ? harmsByCheck.get(result.name) : undefined;
  return harm === undefined ? result : { ...result, harm };
}
