// Makes an edit in the user's files as they are on the disk.
import { isTaskFile } from '../input/ansible.ts';
import type { Configuration } from '../cluster.ts';
import { sourcesOf, type Source } from '../source.ts';
import { draftOf, textOf, textOfSource, withSplices, type Draft } from './edits/draft.ts';
import { CannotEdit, isCibEdit, type CibEdit, type Edit } from '../formats/edit.ts';
import { editCibXml } from '../formats/cib/edit.ts';
import { editCrmsh } from '../formats/crmsh/edit.ts';
import { addPcsCommands, editPcsCommand, pcsCalls, hasOldSyntax } from '../formats/pcs/edit.ts';
import { fileBehind, type UserFiles } from './user-files.ts';
import { targetOf, type Editor } from './edits/edit-targets.ts';
import { isOlderThan } from '../versions.ts';

/** The files that have been edited so far, by name. */
export type Drafts = Map<string, Draft>;

export interface Workspace {
  files: UserFiles;
  drafts: Drafts;
  /** The sources that the edit has reached already, because servers may share files. */
  done: Set<string>;
  /** Returns false for an editor's result that the patch could not show. */
  canShow: (file: string, draft: Draft) => boolean;
}

/** Edits one source. Returns false if the editor finds no place in it. */
function editSource(
  workspace: Workspace,
  configuration: Configuration,
  source: Source,
  editor: Editor,
  mustShow = false,
): boolean {
  const { files, drafts, done } = workspace;
  const file = fileBehind(files, source.file);
  const key = `${file}\n${source.path ?? ''}`;
  if (done.has(key)) return true;
  const bytes = files.contents.get(file);
  if (bytes === undefined) throw new CannotEdit(`${source.file} is no longer among your files.`);
  const draft = drafts.get(file) ?? draftOf(file, bytes);
  if (isTaskFile(file, textOf(draft)))
    throw new CannotEdit(`${file} has tasks of Ansible, which lab does not edit.`);
  const inFile = configuration.sources.filter((each) => each.file === source.file);
  const splices = editor(textOfSource(draft, source, inFile));
  if (splices === undefined) return false;
  const edited = withSplices(draft, splices);
  if (mustShow && !workspace.canShow(file, edited)) return false;
  drafts.set(file, edited);
  done.add(key);
  return true;
}

/**
 * Makes an edit in the files of one server.
 * @throws CannotEdit
 */
export function editFiles(workspace: Workspace, configuration: Configuration, edit: Edit): void {
  if (isCibEdit(edit)) {
    editPacemaker(workspace, configuration, edit);
    return;
  }
  const { name, sources, editor } = targetOf(configuration, edit);
  const [first] = sources;
  if (first === undefined) throw new CannotEdit(`${name} is not among your files.`);
  const results = sources.map((source) => editSource(workspace, configuration, source, editor));
  if (!results.includes(true)) throw new CannotEdit(`lab finds no place for this in ${first.file}.`);
}

function editPacemaker(workspace: Workspace, configuration: Configuration, edit: CibEdit): void {
  const first = configuration.cib?.source;
  if (first === undefined) return;
  if (first.kind === 'pcs-config')
    throw new CannotEdit(`${first.file} is the output of 'pcs config', which pcs cannot load.`);
  const sources = sourcesOf(configuration, first.kind);
  const last = sources.at(-1) ?? first;
  const edits = (source: Source, editor: Editor, mustShow = false): boolean =>
    editSource(workspace, configuration, source, editor, mustShow);
  if (first.kind === 'cib') edits(first, (text) => editCibXml(text, edit));
  else if (first.kind === 'pcs') {
    // A new command also serves if the command to change has a password in its line.
    const isInPlace = sources
      .toReversed()
      .some((each) => edits(each, (text) => editPcsCommand(text, edit), true));
    if (!isInPlace) edits(last, (text) => addPcsCommands(text, pcsCalls(edit, hasOldPcs(configuration))));
  } else {
    const isDone =
      sources.toReversed().some((each) => edits(each, (text) => editCrmsh(text, edit, false))) ||
      edits(last, (text) => editCrmsh(text, edit, true));
    if (!isDone) throw new CannotEdit(`${first.file} does not define this in a statement that lab can edit.`);
  }
}

export function hasOldPcs(configuration: Configuration): boolean {
  return (
    isOlderThan(configuration, 'Pacemaker', '2.0.5') ||
    sourcesOf(configuration, 'pcs').some(({ text }) => hasOldSyntax(text))
  );
}
