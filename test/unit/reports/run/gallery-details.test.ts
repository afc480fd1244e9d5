import { expect } from 'chai';
import { servedWhenOwed } from '../../../../lab/campaigns/hunt/checks.ts';
import { outcomeOf } from '../../../../lab/campaigns/hunt/outcome.ts';
import { retriesOf } from '../../../../lab/explain/client-retries.ts';
import { runOf } from '../../../../lab/explain/evidence/run.ts';
import { inFilesOf } from '../../../../lab/explain/evidence/settings.ts';
import { outagesOf } from '../../../../lab/explain/outages.ts';
import { happeningsOf } from '../../../../lab/explain/story/happenings.ts';
import { withDetails } from '../../../../lab/software/event-details.ts';
import { explain } from '../../../../reports/run/explain.ts';
import { renderExplanation } from '../../../../reports/run/explain/text.ts';
import { renderHtml } from '../../../../reports/run/html.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { summarySentences } from '../../../../reports/run/verdict.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { reportsTrouble } from '../../../../lab/software/trouble.ts';

const layout = { colour: false, width: 100 };

describe('the report of a real failure', () => {
  for (const [name, words] of Object.entries({
    'full-disk': 'the fault “full file system /data on nfs01” ends',
    'both-boot-together': 'the servers do not see each other yet',
    'switched-on-by-hand': 'an operator switches nfs01 on',
    'lossy-link': '10 % packet loss',
    'stuck-closing': 'sv02 keeps trying to close its old connection',
  }))
    it(`explains ${name} with "${words}"`, () => {
      expect(renderExplanation(galleryRun(name), layout)).to.contain(words);
    });

  const reworded = (name: string, change: (text: string) => string) => {
    const record = galleryRun(name);
    const again = (events = record.events) =>
      events.map((each) =>
        each.source === 'cluster'
          ? withDetails({ ...each, shows: undefined, text: change(each.text) })
          : each,
      );
    return { ...record, events: again(), logs: again(record.logs) };
  };

  for (const name of ['kdump-first', 'busy-transition', 'silent-ping-target'])
    it(`finds the cause of ${name} if Pacemaker has other names for the servers`, () => {
      const record = reworded(name, (text) => text.replace(/\bash(\d)/g, 'ring$1.example.org'));
      expect(summarySentences(record).lead[0]).to.equal(summarySentences(galleryRun(name)).lead[0]);
    });

  it('does not take the id of a resource for an error', () => {
    const record = reworded('lease-wait', (text) => text.replace('(share)', '(share-error)'));
    const lines = [...record.events, ...record.logs].filter(({ text }) => text.includes('Un-exporting'));
    expect(lines[0]?.text).to.contain('share-error');
    expect(lines.filter(reportsTrouble)).to.deep.equal([]);
  });

  it('reads results as Pacemaker 3 writes them', () => {
    const labelOf = (action: string, result: string) =>
      withDetails({
        source: 'cluster',
        kind: 'log',
        text: `Result of ${action} operation for web on a: ${result}`,
      }).shows;
    expect(labelOf('probe', 'Not installed')).to.equal('probe-failed');
    expect(labelOf('monitor', 'Not running')).to.equal('monitor-result');
    expect(labelOf('monitor', 'OK') ?? labelOf('monitor', 'Promoted')).to.equal(undefined);
  });

  it('tells an outage that spans two windows once, and one outside all windows too', () => {
    const told = (name: string) =>
      explain(galleryRun(name)).outages.map(({ seconds, windows }) => [Math.round(seconds), ...windows]);
    expect(told('one-returns')).to.deep.equal([[110, 'faults', 'repair']]);
    expect(told('busy-mount')).to.deep.equal([[80, 'move'], [5]]);
  });

  it('does not begin with a failback that has not failed the run', () => {
    const record = galleryRun('fails-back');
    const checks = [{ name: 'replicas-identical', verdict: 'fail' as const, message: 'the replicas differ' }];
    expect(summarySentences({ ...record, checks }).lead[0]).to.equal('The replicas differ.');
  });

  it('states the limit of the user, and that a scenario has none', () => {
    const record = galleryRun('standby-disk-hangs');
    const budget = { seconds: 60, terms: [{ name: 'max-stall', seconds: 60, from: '' }] };
    const windows = record.windows.map((window) => ({ ...window, budget }));
    expect(
      [
        { ...record, windows },
        { ...record, checks: [], verdict: 'pass' as const },
      ].map((each) => summarySentences(each).rest.at(-1)),
    ).to.deep.equal([
      'The limit for a stall is 60.0 s (--max-stall), not counting time when no server could safely run the service.',
      'This scenario has no limit for a stall; to set one, add the check stallWithinBudget.',
    ]);
  });

  it('has the cause in the message of the check, which nights show', () => {
    const { message } =
      galleryRun('busy-mount').checks.find(({ name }) => name === 'stall-within-budget') ?? {};
    expect(message).to.match(/over the limit of 22\.0 s, because the stop of files on app1 times out/);
  });

  it('gives a hunt the cause of the stall that failed, not that of the longest', () => {
    expect(outcomeOf(galleryRun('second-stall'), []).harm?.message).to.match(
      /waited 72\.0 s, because the cluster neither restarts nor moves the service while the fault lasts; the limit is 60 s$/,
    );
  });

  it('gives a hunt the cause of the outage that lasted until the repair', () => {
    const record = galleryRun('second-stall');
    const checks = [
      { name: 'served-when-owed', verdict: 'fail', harm: 'no-service', message: 'blocked' } as const,
    ];
    const windows = record.windows.slice(0, 1).map((each) => ({ ...each, endMs: 270_000 }));
    expect(outcomeOf({ ...record, windows, checks }, []).harm?.message).to.match(
      /^blocked, because the cluster neither restarts nor moves/,
    );
  });

  it('cites the files of the server that becomes master', () => {
    const statements = [18, 21].map((line, n) => ({
      file: `${n === 0 ? 'web1' : 'WEB2.example.org'}/keepalived.conf`,
      line,
      text: 'advert_int 1',
    }));
    const record = galleryRun('paused');
    const run = { ...record, twin: { ...(record.twin ?? expect.fail('no twin')), statements } };
    expect(
      ['web2', 'web3'].map((server) => inFilesOf(run, server, 'advert_int=1 (web1/keepalived.conf:18)')),
    ).to.deep.equal([
      'advert_int=1 (WEB2.example.org/keepalived.conf:21)',
      'advert_int=1 (web1/keepalived.conf:18)',
    ]);
  });

  it('does not say that a server serves the clients of another service', () => {
    const record = galleryRun('one-client-unreachable');
    const clients = record.clients.map((each) => ({ ...each, service: `service of ${each.name}` }));
    const services = clients.flatMap(({ name }) =>
      record.cluster.services.map((each) => ({ ...each, clients: [name] })),
    );
    const lines = outagesOf({ ...record, clients, cluster: { ...record.cluster, services } }).flatMap(
      ({ story }) => story.map(({ text }) => text),
    );
    expect(lines.join()).to.contain('nfs02 keeps the service').and.not.contain('other clients');
  });

  it('does not blame a resource that has failed on the standby', () => {
    const record = galleryRun('address-deleted');
    const events = record.events.map((each) =>
      each.shows === 'monitor-failed' ? { ...each, server: 'app2' } : each,
    );
    expect(outagesOf({ ...record, events })[0]?.causes.map(({ server }) => server)).not.to.include('app2');
  });

  it('does not cite rise if a restart of keepalived has ended the FAULT state', () => {
    const record = galleryRun('many-rises');
    const restarts = record.events.flatMap((each) =>
      each.shows === 'fault-state'
        ? { ...each, kind: 'log' as const, shows: 'manager-begun' as const, atMs: 35_000 }
        : [],
    );
    const text = renderTerminal({ ...record, events: [...record.events, ...restarts] }, layout);
    expect(text).to.contain('FAULT').and.not.contain('chk_time.rise');
  });

  it('names a client that is blocked while the other one writes', () => {
    expect(servedWhenOwed.judge(galleryRun('one-client-read-only')).message).to.match(
      /^sv01 was blocked for 227 s or more/,
    );
  });

  it('does not say that the service was back while it answered with errors', () => {
    const { windows, events } = galleryRun('mounted-read-only');
    const stall = windows[0]?.stalls.find(({ client }) => client === 'sv02') ?? expect.fail('no stall');
    expect(retriesOf('sv02', stall, 11_280, events)?.text).to.match(/^sv02 retried .* into its stall$/);
  });

  it('names the DRBD resource of each service, and does not call their stalls equal', () => {
    const run = galleryRun('first-service-stays');
    expect(outagesOf(run)[0]?.story.map(({ text }) => text)).to.include.members([
      'DRBD resource orders on left becomes primary',
      'DRBD resource web on left gives up on its peer',
    ]);
    expect(JSON.stringify(explain(run))).to.contain('sv03 stalled for 12.5 s.');
  });

  it("does not take the end of another resource's handler for the end of a hanging one", () => {
    const run = galleryRun('first-service-stays');
    const isKept = ({ text }: { text: string }) => !text.includes('fence-peer orders exit');
    const storyLines = happeningsOf(
      runOf({
        ...run,
        events: run.events.filter(isKept),
        logs: run.logs?.filter(isKept) ?? [],
      }),
    );
    expect(
      storyLines.filter(({ text }) => text.includes('runs its handler')).map(({ text }) => text),
    ).to.deep.equal(['DRBD resource orders on left runs its handler fence-peer, which does not return']);
  });

  it('lists the failed writes of all clients, even if the first one alone would fill the table', () => {
    const run = galleryRun('busy-mount');
    const clients = run.clients.map(({ samples, ...client }) => {
      const error = samples.error.map((_, n) => (n < 50 ? `E${n}-${client.name}` : null));
      return { ...client, samples: { ...samples, error } };
    });
    const table = /<h3>Failed writes[^]*?<\/table>/.exec(renderHtml({ ...run, clients }))?.[0];
    expect(table).to.contain('E0-sv01').and.contain('E0-sv02');
  });

  it('has the story on the page', () => {
    expect(renderHtml(galleryRun('late-hang'))).not.to.include('-0.0\u00a0s');
    expect(renderHtml(galleryRun('busy-mount'))).to.match(
      /What happened[^]*begins to stop files[^]*unmount \/srv\/app[^]*crm\.txt:19/,
    );
  });
});

describe('the outage of a service that has no phases', () => {
  it('is explained by the token, although the lost quorum is logged before the dead peer', () => {
    const record = galleryRun('server-scope');
    const events = record.events.flatMap((each) =>
      each.kind === 'peer-dead'
        ? [{ ...each, kind: 'quorum-lost' as const, atMs: each.atMs - 0.5 }, each]
        : each,
    );
    const windows = record.windows.map((each) => ({ ...each, phases: [] }));
    const story = outagesOf({ ...record, events, windows })[0]?.story.map(({ text }) => text) ?? [];
    const quorum = story.findIndex((text) => text.includes('loses quorum'));
    expect(story[quorum - 1]).to.match(/is halted$/);
  });
});
