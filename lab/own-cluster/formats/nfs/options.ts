import { nfsTimeSettings } from '../../../software/nfs/settings.ts';
import type { Configuration } from '../../cluster.ts';
import { paramsOf, resourcesOf } from '../../resources.ts';
import { optionOf, valueOf, type Option } from '../../source.ts';
import { editsOfKind, type AttributeEdit, type Edit, type Pair } from '../edit.ts';
import { knownTunable, withDefault, type Tunable } from '../tunable.ts';
import { timeIn, withTime } from './nfsd-args.ts';

/** The agents of some systems pass nfsd_args on, which then overrides nfs.conf. So a new time goes into both. */
export function nfsTunables(configuration: Configuration): Tunable[] {
  if (resourcesOf(configuration, 'nfs', 'export').length === 0) return [];
  return nfsTimeSettings().map((setting) => {
    const [name, flag] = setting.name === 'nfs.leaseTime' ? ['lease-time', '-L'] : ['grace-time', '-G'];
    const option = writtenTime(configuration, name, flag);
    const seconds = Number(option?.value ?? setting.defaults.current);
    return knownTunable(withDefault(setting, seconds), option, (value, { earlier }) => [
      ...argumentEdits(configuration, { name, value }, earlier),
      { kind: 'nfs.conf', name, value },
    ]);
  });
}

/** Returns a time under the name that its line has. */
function writtenTime(configuration: Configuration, name: string, flag: string): Option | undefined {
  const [args] = paramsOf(configuration, 'nfs', 'nfsd_args');
  const value = timeIn(args?.value ?? '', name);
  if (args !== undefined && value !== undefined)
    return { name: args.value.includes(`--${name}`) ? `--${name}` : flag, value, at: args.at };
  const inFile = optionOf(configuration.nfsConf, `nfsd.${name}`);
  return inFile && { ...inFile, name };
}

function argumentEdits(configuration: Configuration, time: Pair, earlier: readonly Edit[]): AttributeEdit[] {
  return resourcesOf(configuration, 'nfs').flatMap(({ id, params }) => {
    const edited = editsOfKind(earlier, 'param').findLast(
      (each) => each.id === id && each.name === 'nfsd_args',
    );
    const args = edited?.value ?? valueOf(params, 'nfsd_args') ?? '';
    if (timeIn(args, time.name) === undefined) return [];
    const value = withTime(args, time.name, time.value);
    return { kind: 'param', id, isFenceDevice: false, name: 'nfsd_args', value };
  });
}
