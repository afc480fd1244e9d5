import { expect } from 'chai';
import { catalogue, isFindingId, topics, type FindingId } from '../../lab/own-cluster/audit/catalogue.ts';
import { findingEntry } from '../../reports/audit/finding-entry.ts';
import { section } from '../../reports/document/blocks.ts';
import { markdownText } from '../../reports/document/markdown.ts';
import { inFolder, runLab } from './cli/run-lab.ts';
import { expectGeneratedPage } from './generated-page.ts';

const introduction = `\`lab audit\` reports these findings, and \`lab explain <id>\` prints one of them. The [audit reference](audit.md) explains
their [severity](audit.md#severity-and-exit-code), and how to [accept one](audit.md#in-ci) in \`lab.yaml\`.

An example shows one case, in crmsh's syntax if it is for Pacemaker. The audit reports the wrong lines, and not the right ones. Adapt
the names, addresses and timers; the hint of your own finding has the remedy for your files. An example does not show how to change a
running cluster, so [try the change on a twin](../guides/own-cluster.md#try-a-change-yourself) first. "See it" names the scenario that shows the
consequence there.`;

const idsOf = (entries: object): FindingId[] => Object.keys(entries).filter(isFindingId);

function contents(): string {
  const rows = Object.entries(topics).map(([title, entries]) => {
    const links = idsOf(entries).map((id) => `[${id}](#${id})`);
    return `- **${title}:** ${links.join(', ')}`;
  });
  return rows.join('\n');
}

function topicParts([title, entries]: [string, object]): string[] {
  return [`## ${title}`, markdownText(idsOf(entries).map((id) => section(id, findingEntry(id))))];
}

describe('docs/reference/findings.md', () => {
  it('is generated from the catalogue (LAB_UPDATE_GOLDEN=1 writes it)', async () => {
    const parts = [introduction, contents(), ...Object.entries(topics).flatMap(topicParts)];
    const text = await expectGeneratedPage('reference/findings.md', 'Findings', import.meta.filename, parts);
    expect(text.match(/(?<=^### ).*/gm)).to.deep.equal(Object.keys(catalogue));
  });
});

describe('lab explain <finding>', () => {
  it('prints the reason, the remedy, the wrong and right lines, and the exceptions', () =>
    inFolder(async (cwd) => {
      const { stdout } = await runLab(cwd, ['explain', 'async-export']);
      expect(stdout.split('\n\n')).to.include.members([
        'Remedy: Export the folder with sync.',
        'Wrong, in exports:\n  /srv/nfs/share 192.0.2.0/24(rw,async)',
        'Right:\n  /srv/nfs/share 192.0.2.0/24(rw,sync)',
        'Exceptions: A read-only export does not get this finding.',
      ]);
      expect(stdout).to.include('Reason: The server acknowledges').and.include('lab scenario power-cut');
    }));

  it('prints only the labels for which a finding has a text', () =>
    inFolder(async (cwd) => {
      const { stdout } = await runLab(cwd, ['explain', 'not-read']);
      expect(stdout.match(/^[A-Z]\w+(?=[:,])/gm)).to.deep.equal(['Reason', 'Exceptions']);
    }));

  it('prints the whole entry with --json', () =>
    inFolder(async (cwd) => {
      const { stdout } = await runLab(cwd, ['explain', 'votes', '--json']);
      expect(JSON.parse(stdout)).to.deep.equal({ id: 'votes', ...catalogue.votes });
    }));
});
