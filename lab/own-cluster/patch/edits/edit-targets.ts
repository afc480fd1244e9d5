// Finds the files that an edit concerns, and the editor of their format. Pacemaker's have several formats.
import type { Configuration } from '../../cluster.ts';
import { optionOf, sourcesOf, type Source, linesOf, type Line } from '../../source.ts';
import { drbdVersionOf } from '../../formats/drbd/version.ts';
import {
  CannotEdit,
  type CibEdit,
  type Edit,
  type KeepalivedEdit,
  type NfsEdit,
} from '../../formats/edit.ts';
import { editCorosync } from '../../formats/corosync/edit.ts';
import { editDrbd, resourcesWithOption } from '../../formats/drbd/edit.ts';
import { editHaCf, editHaresources } from '../../formats/heartbeat/edit.ts';
import { editKeepalived } from '../../formats/keepalived/edit.ts';
import { editNfsConf } from '../../formats/nfs/edit.ts';
import { editPcsSetup } from '../../formats/pcs/edit.ts';
import type { Splice } from '../../formats/splice.ts';

export type Editor = (text: string) => Splice[] | undefined;

interface Target {
  name: string;
  sources: Source[];
  editor: Editor;
}

export function targetOf(configuration: Configuration, edit: Exclude<Edit, CibEdit>): Target {
  const ofKind = (kind: Source['kind'], name: string, editor: Editor): Target => ({
    name,
    sources: sourcesOf(configuration, kind),
    editor,
  });
  switch (edit.kind) {
    case 'corosync':
      if (configuration.corosync === undefined && configuration.cib?.impliedCorosync !== undefined)
        return ofKind('pcs', 'corosync.conf', (text) => editPcsSetup(text, edit));
      return ofKind('corosync', 'corosync.conf', (text) => editCorosync(text, edit));
    case 'drbd': {
      const context = {
        isNine: drbdVersionOf(configuration) === '9',
        resourcesWithOption: resourcesWithOption(configuration, edit.name),
      };
      const sources = [...(configuration.drbd?.files.values() ?? [])];
      return { name: "DRBD's configuration", sources, editor: (text) => editDrbd(text, edit, context) };
    }
    case 'keepalived':
      return keepalivedTarget(configuration, edit);
    case 'ha.cf':
      return ofKind('ha.cf', 'ha.cf', (text) => editHaCf(text, edit));
    case 'haresources':
      return ofKind('haresources', 'haresources', (text) => editHaresources(text, edit));
    case 'nfs.conf':
      return {
        name: 'nfs.conf',
        sources: nfsFiles(configuration, edit),
        editor: (text) => editNfsConf(text, edit),
      };
    case 'sbd':
    case 'outside': {
      const setting = edit.kind === 'sbd' ? edit.setting : edit.name;
      throw new CannotEdit(`lab can neither write ${setting} into your files, nor give commands for it.`);
    }
  }
}

function keepalivedTarget(configuration: Configuration, edit: KeepalivedEdit): Target {
  const { instances = [], checks = [] } = configuration.keepalived ?? {};
  const owners = edit.script === undefined ? instances : checks.filter(({ name }) => name === edit.script);
  const withOption = owners.filter(({ options }) => optionOf(options, edit.name) !== undefined);
  const names = withOption.map(({ name }) => name);
  // A file that another script includes may have an option of the same name.
  const places = owners.flatMap((owner) => [
    owner,
    ...owner.options.filter(({ name }) => name === edit.name),
  ]);
  const isConcerned = ({ file }: Source): boolean => places.some(({ at }) => at.file === file);
  return {
    name: 'keepalived.conf',
    sources: keepalivedFiles(configuration).filter(isConcerned),
    editor: (text) => editKeepalived(text, edit, names),
  };
}

/** Returns keepalived.conf and the files that it includes. */
function keepalivedFiles(configuration: Configuration): Source[] {
  const { source, lines = [] } = configuration.keepalived ?? {};
  const included = sourcesOf(configuration, 'verbatim').filter(({ file }) =>
    lines.some(({ at }) => at.file === file),
  );
  return source === undefined ? [] : [source, ...included];
}

/** Returns the file that sets the option, or else the first one. */
export function nfsFiles(configuration: Configuration, { name }: NfsEdit): Source[] {
  const all = sourcesOf(configuration, 'nfs.conf');
  const { file, line } = optionOf(configuration.nfsConf, `nfsd.${name}`)?.at ?? {};
  const isThatLine = ({ text, at }: Line): boolean => at.file === file && at.line === line && text !== '';
  const setting = all.filter((each) => linesOf(each).some(isThatLine));
  return (setting.length > 0 ? setting : all).slice(0, 1);
}
