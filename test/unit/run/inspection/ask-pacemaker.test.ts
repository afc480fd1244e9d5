import { expect } from 'chai';
import type { Suspect } from '../../../../lab/results/cluster/inspection.ts';
import { askPacemaker } from '../../../../lab/run/inspection/ask-pacemaker.ts';
import {
  ban,
  cibWith,
  failed,
  pairs,
  scriptedServer,
  serviceAddress,
  type CibParts,
  type Script,
} from '../../../fixtures/scripted-pacemaker.ts';

const { signal } = new AbortController();
const viewOf = (...scripts: Script[]) => askPacemaker(scripts.map(scriptedServer), [serviceAddress], signal);

const serviceLines = [
  'group svc fs vip',
  'primitive fs Filesystem',
  'primitive vip IPaddr2',
  `vip ip=${serviceAddress}`,
];
const standby = pairs('instance_attributes', { standby: 'on' });
const failedStart = (reason: string): string =>
  `operation="start" interval="0" rc-code="1" exit-reason="${reason}"`;

describe("Pacemaker's view", () => {
  it('has the configuration without what the cluster maintains itself', async () => {
    const cib = cibWith({
      properties: pairs('cluster_property_set', { 'dc-version': '2.1.5', 'stonith-enabled': 'false' }),
      node: standby,
      transient: pairs('transient_attributes', { 'master-drbd': '10000', '#feature-set': '3', pingd: '0' }),
      constraints: ban('cli-ban') + ban('drbd-fence-by-handler-r0'),
    });
    expect((await viewOf({ cib })).answers.cib).to.deep.equal([
      'location cli-ban rsc=svc node=yew score=-INFINITY',
      'node yew standby=on',
      'node yew pingd=0',
      'property stonith-enabled=false',
      ...serviceLines,
    ]);
  });

  it('has the failures, but not a probe that found a resource running', async () => {
    const history = [
      failed('fs', failedStart('No &quot;ext4&quot; found')),
      failed('vip', 'operation="monitor" interval="0" rc-code="0"'),
      failed('drbd', 'operation="monitor" interval="29000" rc-code="0"'),
    ].join('');
    expect((await viewOf({ cib: cibWith({ history }) })).answers.failure).to.deep.equal([
      'start of fs on yew: No "ext4" found',
      'monitor of drbd on yew',
    ]);
  });

  it('has the fencing that has not succeeded', async () => {
    const fenceEvents = ['failed', 'failed', 'success', 'pending']
      .map((status) => `<fence_event action="reboot" target="ash" status="${status}"/>`)
      .join('');
    expect((await viewOf({ cib: cibWith({}), fenceEvents })).answers.fencing).to.deep.equal([
      'reboot of ash: failed',
      'reboot of ash: pending',
    ]);
  });

  it('keeps the CIB if the fencer and the scheduler hang', async () => {
    expect(await viewOf({ cib: cibWith({}), fenceEvents: null, starts: () => undefined })).to.deep.equal({
      answers: { cib: serviceLines, failure: [] },
      reasons: { fencing: 'no answer within 30 s' },
      proofs: [],
      whyNoProof: 'no answer within 30 s',
    });
  });

  it('comes from the first server that answers', async () => {
    const broken = [{ cib: undefined }, { cib: '' }, { cib: cibWith({}).replace(/<constraints>.*/s, '') }];
    const { answers, reasons } = await viewOf(...broken);
    const incomplete = 'yew: the answer of cibadmin is incomplete, or is not XML';
    expect(answers).to.deep.equal({});
    expect(reasons.cib).to.equal(`yew: no answer within 30 s; ${incomplete}; ${incomplete}`);
    expect((await viewOf(...broken, { cib: cibWith({}) })).answers.cib).to.deep.equal(serviceLines);
  });

  it('has no secrets, not even in exit reasons and proofs', async () => {
    const primitive = (attributes: string, values: Record<string, string>): string =>
      `<primitive ${attributes}>${pairs('instance_attributes', values)}</primitive>`;
    const cib = cibWith({
      node: pairs('instance_attributes', { api_key: '$KEY1' }),
      resources: [
        primitive('id="bmc" class="stonith" type="fence_x"', { login: 'KEY2', pcmk_host_list: 'ash' }),
        primitive('id="target" type="iSCSITarget"', {
          incoming_password: 'KEY3 &quot;KEY4',
          options: 'user=a,password=KEY5',
        }),
      ].join(''),
      history:
        failed('bmc', failedStart('KEY2 cannot log in')) +
        failed('target', failedStart('Bad CHAP KEY3 &quot;KEY4 or --password KEY6')),
    });
    const view = await viewOf({ cib, starts: (xml) => !xml.includes('target_last_failure') });
    const reason = 'Bad CHAP replaced-by-lab or --password replaced-by-lab';
    expect(JSON.stringify(view)).not.to.include('KEY');
    expect(view.answers.cib).to.include.members([
      'bmc pcmk_host_list=ash',
      'target incoming_password=replaced-by-lab',
    ]);
    expect(view.answers.failure).to.deep.equal([
      'start of bmc on yew: replaced-by-lab cannot log in',
      `start of target on yew: ${reason}`,
    ]);
    expect(view.proofs.map(({ without }) => without[0]?.value)).to.deep.equal([reason]);
  });
});

describe("the scheduler's proof", () => {
  /** The service starts once none of these texts is in the CIB. */
  const unless =
    (...texts: string[]) =>
    (cib: string) =>
      texts.every((text) => !cib.includes(text));
  const blamed = async (parts: CibParts, starts: NonNullable<Script['starts']>) =>
    (await viewOf({ cib: cibWith(parts), starts })).proofs.map(({ without }) =>
      without.map(({ name }) => name),
    );
  const colocation = '<rsc_colocation id="with-ping" rsc="svc" with-rsc="ping" score="INFINITY"/>';

  const everything: CibParts = {
    properties: pairs('cluster_property_set', { 'stop-all-resources': 'true' }),
    node: standby,
    meta: pairs('meta_attributes', { 'target-role': 'Stopped' }),
    constraints: ban('cli-ban') + colocation,
    transient: pairs('transient_attributes', { 'fail-count-fs#start_0': 'INFINITY' }),
    history: failed('fs', failedStart('No device')),
  };
  const culprits: [texts: string[], Suspect][] = [
    [['cli-ban'], { kind: 'location', name: 'cli-ban', resource: 'svc' }],
    [['standby'], { kind: 'node-attribute', name: 'standby', value: 'on', server: 'yew' }],
    [['target-role'], { kind: 'meta-attribute', name: 'target-role', value: 'Stopped', resource: 'svc' }],
    [['stop-all'], { kind: 'property', name: 'stop-all-resources', value: 'true' }],
    [
      ['fail-count', 'last_failure'],
      { kind: 'failure', name: 'start', value: 'No device', resource: 'fs', server: 'yew' },
    ],
    [['with-ping'], { kind: 'dependency', name: 'with-ping', resource: 'svc' }],
  ];
  for (const [texts, suspect] of culprits)
    it(`finds the ${suspect.kind} among innocent suspects`, async () => {
      expect((await viewOf({ cib: cibWith(everything), starts: unless(...texts) })).proofs).to.deep.equal([
        {
          address: serviceAddress,
          service: 'svc',
          resources: ['fs', 'vip'],
          without: [suspect],
          startsOn: 'yew',
        },
      ]);
    });

  it('names only the suspects that must go together', async () => {
    expect(await blamed(everything, unless('standby', 'cli-ban'))).to.deep.equal([['standby', 'cli-ban']]);
  });

  it('names two suspects of which either one is enough', async () => {
    expect(await blamed(everything, (cib) => unless('standby')(cib) || unless('cli-ban')(cib))).to.deep.equal(
      [['standby'], ['cli-ban']],
    );
  });

  it('blames the ban of another resource, and not the dependency on it', async () => {
    const constraints = colocation + ban('no-ping', 'ping');
    expect(
      await blamed({ constraints }, (cib) => unless('with-ping')(cib) || unless('no-ping')(cib)),
    ).to.deep.equal([['no-ping']]);
  });

  it('blames nothing if the service runs, or if no removal starts it', async () => {
    expect([await blamed(everything, () => true), await blamed(everything, () => false)]).to.deep.equal([
      [],
      [],
    ]);
  });

  it('never blames the constraint that ties the service to its data', async () => {
    const constraints = '<rsc_colocation id="on-disk" rsc="svc" with-rsc="drbd" with-rsc-role="Promoted"/>';
    expect(await blamed({ constraints }, unless('on-disk'))).to.deep.equal([]);
  });

  it('blames nothing if the scheduler hangs on one of the questions', async () => {
    const starts = (cib: string): boolean | undefined =>
      unless('cli-ban')(cib) && cib.includes('standby') ? undefined : unless('cli-ban')(cib);
    expect(await blamed(everything, starts)).to.deep.equal([]);
  });

  it('is not sought for an address that no resource provides', async () => {
    const server = scriptedServer({ cib: cibWith(everything), starts: unless('cli-ban') });
    expect((await askPacemaker([server], ['192.0.2.5'], signal)).proofs).to.deep.equal([]);
  });
});
