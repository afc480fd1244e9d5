import { catalogue, type FindingId } from '../../lab/own-cluster/audit/catalogue.ts';
import type { Example } from '../../lab/own-cluster/audit/catalogue/entry.ts';
import { asSentence } from '../../lab/util/text/sentence.ts';
import { facts, group, listing, paragraph } from '../document/blocks.ts';
import { only } from '../document/formats.ts';
import type { Content, Text } from '../document/model.ts';
import { terminalText } from '../document/terminal.ts';
import { code, copyable, term } from '../document/text.ts';

const caution =
  'Adapt the names, addresses and timers, and try the change on a twin before you change a running cluster.';

/** What `lab explain <id>` prints. */
export function findingEntryText(id: FindingId, width: number): string {
  return terminalText(findingEntry(id), { colour: false, width });
}

/** Explains a kind of finding, for the terminal and for docs/reference/findings.md. */
export function findingEntry(id: FindingId): Content {
  const { finds, reason, remedy, exceptions, examples = [], scenario, source } = catalogue[id];
  return [
    only('terminal', paragraph(finds, { lead: `${id}: ` })),
    only('markdown', paragraph(asSentence(finds))),
    labelled('Reason', reason),
    labelled('Remedy', remedy),
    examples.map(exampleBlocks),
    examples.length > 0 && only('terminal', paragraph(caution)),
    labelled('Exceptions', exceptions ?? 'The audit knows of none.'),
    facts([
      ...(source === undefined ? [] : [['Source', source] as const]),
      ...(scenario === undefined ? [] : [['See it', scenarioCommand(scenario)] as const]),
    ]),
    only('terminal', paragraph(copyable(`To accept it, in lab.yaml: accept: [{ id: ${id}, reason: ... }]`))),
  ];
}

const labelled = (label: string, text: Text): Content => paragraph(text, { lead: [term(`${label}:`), ' '] });

const scenarioCommand = (scenario: string): Text => copyable(`lab scenario ${scenario} --stack ./my-cluster`);

function exampleBlocks({ given, file, wrong, right }: Example): Content {
  return [
    labelled('Example', given),
    group([paragraph([term('Wrong'), ', in ', code(file), ':']), listing('command', wrong)]),
    group([paragraph([term('Right'), ':']), listing('command', right)]),
  ];
}
