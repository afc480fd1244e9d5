import { expect } from 'chai';
import { catalogue, topics } from '../../../lab/own-cluster/audit/catalogue.ts';
import type { Example } from '../../../lab/own-cluster/audit/catalogue/entry.ts';
import type { Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { clusters } from './catalogue-clusters.ts';
import { verdictsAmong } from './findings-in-short.ts';

/** Matches these whole lines, however they are indented and continued. */
function patternOf(lines: readonly string[]): RegExp {
  const words = lines.flatMap((line) => line.match(/[^\s\\]+/g) ?? []);
  return new RegExp(`^ *${words.map((word) => RegExp.escape(word)).join('[\\s\\\\]+')}$`, 'm');
}

/** Returns a cluster with the right lines of an example, and the same cluster with the wrong ones. */
function clustersOf({ file, wrong, right }: Example): { wrong: Files; right: Files } {
  const pattern = patternOf(right);
  const cluster = clusters.find((files) => pattern.test(files[file] ?? ''));
  if (cluster === undefined)
    throw new Error(`no cluster in catalogue-clusters.ts has these lines in ${file}`);
  const text = (cluster[file] ?? '').replace(pattern, () => wrong.join('\n'));
  return { wrong: { ...cluster, [file]: text }, right: cluster };
}

describe('the catalogue of findings', function () {
  const { findingsOf } = auditWithStoredAnswers(this, 'catalogue');

  it('has each finding under one topic', () => {
    expect(Object.values(topics).flatMap((entries) => Object.keys(entries))).to.deep.equal(
      Object.keys(catalogue),
    );
  });

  for (const [id, { examples = [] }] of Object.entries(catalogue))
    for (const example of examples)
      it(`has wrong lines for ${example.file} that give ${id}, and right ones that give no problem`, async () => {
        const { wrong, right } = clustersOf(example);
        expect((await findingsOf(wrong)).map((each) => each.id)).to.include(id);

        const remaining = await findingsOf(right);
        expect(remaining.map((each) => each.id)).to.not.include(id);
        expect(verdictsAmong(remaining.filter(({ accepted }) => accepted === undefined))).to.deep.equal([]);
      });
});
