import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { namedLogs } from '../../../lab/real-cluster/servers/named-logs.ts';
import { newServerLog } from '../../../lab/real-cluster/servers/server-log.ts';
import { UsageError } from '../../../lab/util/errors.ts';
import { localMachine } from '../run/inspection/local-machine.ts';
import { noSignal } from './rig.ts';

describe('a log file that the user names', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'named-logs-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it('gives its old problems as healthy, and then only its new lines', async () => {
    const file = join(folder, 'app.log');
    writeFileSync(file, 'started\nwarning: no mail server\n');
    const logs = namedLogs([localMachine('db1')], [file]);
    expect(await logs.start(noSignal)).to.deep.equal([
      { node: 'db1', text: `${file}: warning: no mail server` },
    ]);
    appendFileSync(file, '2035-01-01 10:00:00 UTC FATAL: no licence\n');
    expect(await logs.read([], noSignal)).to.deep.equal([]);
    expect(await logs.read(['db1'], noSignal)).to.deep.equal([
      { node: 'db1', line: `2035-01-01T10:00:00.000Z db1 ${file}: FATAL: no licence` },
    ]);
  });

  it('is refused before the measurement if no server can read it', async () => {
    const error = await namedLogs([localMachine('db1')], [join(folder, 'none')])
      .start(noSignal)
      .catch((each: unknown) => each);
    expect(error).to.be.instanceOf(UsageError).with.property('message').that.contains('no server can read');
  });
});

describe('the journal of a long measurement', () => {
  it('keeps the first line about each kind of problem', () => {
    const log = newServerLog();
    const texts = ['job 1 failed', 'job 2 failed', 'job 3 done', 'the licence has expired'];
    for (const text of texts) log.add('db1', `2035-01-01T10:00:00Z db1 appd: ${text}`, () => 0);
    log.keepAround([], 600_000);
    expect(log.lines().map(({ line }) => line.replace(/.*: /, ''))).to.deep.equal([texts[0], texts[3]]);
  });
});
