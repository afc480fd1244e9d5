import type { Machine } from '../../machines/machine.ts';
import { Topic, type Answers } from '../../results/cluster/inspection.ts';
import { LabError, ignoring } from '../../util/errors.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { machineQuestions, serverQuestions, type Questions } from './questions.ts';

/** An inspection only runs commands, and none of them changes anything. */
export type InspectedMachine = Pick<Machine, 'name' | 'exec'>;

export interface InspectionTarget {
  machine: InspectedMachine;
  isServer: boolean;
  /**
   * The addresses that it must reach: those of the clients for a server, and those of the service for a
   * client.
   */
  peers: readonly string[];
  /**
   * When the healthy cluster was inspected, on the machine's own clock. Files that have changed since then
   * are listed.
   */
  healthyAtSeconds?: number | undefined;
}

/** Emulated machines need a few seconds to start all commands. */
const limitSeconds = 15;
/** A machine may need this much longer to start the program and to send its output. */
const marginMs = 10_000;
const maxLinesPerTopic = 1000;
const maxLineLength = 300;

/** Inspects machines side by side. A machine that does not answer is left out. */
export async function inspectMachines(
  targets: readonly InspectionTarget[],
  signal: AbortSignal,
): Promise<Record<string, Answers>> {
  const results = await Promise.all(
    targets.map(async ({ machine, isServer, peers, healthyAtSeconds }) => {
      const questions = { ...machineQuestions(peers, healthyAtSeconds), ...(isServer && serverQuestions) };
      const answers = await ask(machine, questions, signal).catch(ignoring(LabError));
      return answers === null ? [] : [[machine.name, answers] as const];
    }),
  );
  return Object.fromEntries(results.flat());
}

/**
 * Runs the commands of all questions at once. A question whose command fails or does not end in time gets no
 * answer.
 */
export async function ask(
  machine: InspectedMachine,
  questions: Questions,
  signal: AbortSignal,
  seconds = limitSeconds,
): Promise<Answers> {
  const program = guestProgram(new URL('ask-at-once.pl', import.meta.url));
  const commands = Object.entries(questions).flatMap(([topic, { command }]) => [topic, command]);
  const options = { timeoutMs: 1000 * seconds + marginMs, signal };
  const { stdout } = await machine.exec(perlCommand(program, seconds, ...commands), options);
  const sections = sectionsOf(stdout);
  const answers: Answers = {};
  for (const topic of Topic.options) {
    const lines = sections.get(topic);
    const question = questions[topic];
    if (lines !== undefined && question !== undefined) answers[topic] = question.read(lines);
  }
  return keptAnswers(answers);
}

/** Returns the distinct lines without secrets, within the limits of a record. */
function keptLines(lines: readonly string[]): string[] {
  const distinct = [...new Set(lines)].slice(0, maxLinesPerTopic);
  return [...new Set(distinct.map((line) => withoutSecrets(line).slice(0, maxLineLength)))];
}

/**
 * Leaves out an answer that is too long, because the lines that are cut off would seem to be gone. Changed
 * files are only ever added.
 */
export function keptAnswers(answers: Answers): Answers {
  const whole = Object.entries(answers).filter(
    ([topic, lines]) => topic === 'file' || new Set(lines).size <= maxLinesPerTopic,
  );
  return Object.fromEntries(whole.map(([topic, lines]) => [topic, keptLines(lines)]));
}

function sectionsOf(output: string): Map<string, string[]> {
  const sections = new Map<string, string[]>();
  let lines: string[] = [];
  for (const line of output.split('\n')) {
    if (line.startsWith('== ')) sections.set(line.slice(3), (lines = []));
    else if (line.trim() !== '') lines.push(line.slice(1));
  }
  return sections;
}
