// The operator of a rehearsal, who sits at the first client, and reaches the servers with SSH.
import { stageWindow, type RehearsedPlan } from '../../../lab/rehearsed-plan.ts';
import { planFailure } from '../../../lab/checks/plan-works.ts';
import { stateOf } from '../../../lab/own-cluster/change-plan/server-state.ts';
import type { Stage } from '../../../lab/scenario.ts';
import { NotRecoveredError } from '../../../lab/util/errors.ts';
import { writersRecover } from '../recovery.ts';

const folder = '/root/change';
const scriptLimitMs = 1_800_000;

const deskOf = ({ clients: [first = ''] }: Stage): string => first;

export const planFails = (why: string): Error => new NotRecoveredError(planFailure + why);

/** Gives the operator the scripts, and a key for each server. */
export async function equipOperator(stage: Stage, { scripts, servers }: RehearsedPlan): Promise<void> {
  const node = deskOf(stage);
  const hosts = servers.map((server) => {
    const [card] = stage.topology.nodes.find(({ name }) => name === server.node)?.nics ?? [];
    return `Host ${server.host}\n  HostName ${card?.address?.replace(/\/.*/, '') ?? ''}\n`;
  });
  const files = {
    ...scripts,
    ssh_config: `StrictHostKeyChecking no\nLogLevel error\nIdentityFile ${folder}/key\n${hosts.join('')}`,
  };
  const write = (path: string, input: string, on = node): Promise<void> =>
    stage.runCommand({
      node: on,
      title: 'the operator prepares',
      command: `mkdir -p ${folder} /root/.ssh; cat >>${path}`,
      input,
    });
  for (const [name, text] of Object.entries(files)) await write(`${folder}/${name}`, text);
  const key = await stage.read(
    node,
    `ssh-keygen -q -t ed25519 -N '' -f ${folder}/key && cat ${folder}/key.pub`,
  );
  for (const server of servers) await write('/root/.ssh/authorized_keys', key, server.node);
}

/** Runs a script as the user would. Returns its exit status, and what it has printed. */
export async function runScript(stage: Stage, call: string): Promise<{ status: number; output: string }> {
  const node = deskOf(stage);
  await stage.runCommand({
    node,
    title: `the operator runs ${call}`,
    command: `cd ${folder}; SSH='ssh -F ssh_config -l root' sh ${call} >output 2>&1; echo $? >status`,
    timeoutMs: scriptLimitMs,
  });
  const [status, ...lines] = (await stage.read(node, `cat ${folder}/status ${folder}/output`)).split('\n');
  return { status: Number(status), output: lines.join('\n').trim() };
}

/** Makes or undoes a stage while the clients write, and measures their stall. */
export async function runStage(
  stage: Stage,
  script: keyof RehearsedPlan['scripts'],
  { number, restartsService }: RehearsedPlan['stages'][number],
): Promise<void> {
  const call = `${script} ${number}`;
  const outage = restartsService && { outageMs: stage.timeouts.takeoverMs, minOutageMs: 0 };
  const window = { name: stageWindow(number), title: `sh ${call}`, from: await stage.active(), ...outage };
  await stage.window({ ...window, cause: 'none', mayMove: true }, async () => {
    const { status, output } = await runScript(stage, call);
    if (status !== 0) throw planFails(`'sh ${call}' ended with status ${status}: ${troubleIn(output)}`);
    await stage.settled({ forMs: restartsService ? 10_000 : 1000 });
    await stage.redundant();
    await writersRecover(stage);
  });
}

/** Returns the first complaint of a script, with what the command had printed. */
function troubleIn(output: string): string {
  const complaint = /^(?:FAILED|NOT MET|.* cannot be reached).*(?:\n {4}.*)*/m.exec(output)?.[0];
  return (complaint ?? output.slice(-500)).replaceAll(/\s+/g, ' ').slice(0, 1000);
}

export type States = Map<string, string[]>;

/**
 * Returns the state of each server.
 * @param number the stage after which the servers keep it for later runs; 0 is the original
 */
export function readStates(stage: Stage, plan: RehearsedPlan, number?: number): Promise<States> {
  const keep = number === undefined ? '' : ` | tee ${folder}/state-${number}`;
  return statesFrom(stage, plan, `{\n${plan.stateCommand}\n}${keep}`);
}

export function keptStates(stage: Stage, plan: RehearsedPlan, number: number): Promise<States> {
  return statesFrom(stage, plan, `cat ${folder}/state-${number}`);
}

async function statesFrom(stage: Stage, { servers }: RehearsedPlan, command: string): Promise<States> {
  const states = servers.map(async ({ node }) => [node, stateOf(await stage.read(node, command))] as const);
  return new Map(await Promise.all(states));
}
