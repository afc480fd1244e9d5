import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { machineQuestions, serverQuestions, type FilesSince, type Questions } from './questions.ts';
import { findingsOf, outputOf, type Failed, type Findings, type InspectedMachine } from './replies.ts';

export interface InspectionTarget {
  machine: InspectedMachine;
  isServer: boolean;
  /**
   * The addresses that it must reach: those of the clients for a server, and those of the service for a
   * client.
   */
  peers: readonly string[];
  filesSince: FilesSince;
}

export interface MachineFindings extends Findings {
  /** False if the machine could not be asked anything. Every topic then has the same reason. */
  wasAsked: boolean;
}

/** Emulated machines need a few seconds to start all commands. */
const limitSeconds = 15;
/** A machine may need this much longer to start the program and to send its output. */
const marginMs = 10_000;

export function questionsFor({ isServer, peers, filesSince }: InspectionTarget): Questions {
  return { ...machineQuestions(peers, filesSince), ...(isServer && serverQuestions) };
}

/** Runs the commands of all questions at once. Each question gets an answer, or a reason why it has none. */
export async function ask(
  machine: InspectedMachine,
  questions: Questions,
  signal: AbortSignal,
  seconds = limitSeconds,
): Promise<MachineFindings> {
  const program = guestProgram(new URL('ask-at-once.pl', import.meta.url));
  const commands = Object.entries(questions).flatMap(([topic, { command }]) => [topic, command]);
  const options = { timeoutMs: 1000 * seconds + marginMs, signal };
  const output = await outputOf(machine, perlCommand(program, seconds, ...commands), options);
  if (typeof output !== 'string') return notAsked(questions, output);
  const sections = sectionsOf(output);
  const replies = Object.entries(questions).map(([topic, { read }]) => {
    const section = sections.get(topic) ?? { why: 'the answer was cut off' };
    return [topic, 'why' in section ? section : read(section)] as const;
  });
  return { ...findingsOf(Object.fromEntries(replies)), wasAsked: true };
}

export function notAsked(questions: Questions, failed: Failed): MachineFindings {
  const replies = Object.keys(questions).map((topic) => [topic, failed] as const);
  return { ...findingsOf(Object.fromEntries(replies)), wasAsked: false };
}

/** A section is only known to be complete once the next one begins. */
function sectionsOf(output: string): Map<string, string[] | Failed> {
  const sections = new Map<string, string[] | Failed>();
  let open: { topic: string; lines: string[] } | undefined;
  for (const line of output.split('\n')) {
    const [, topic, why] = /^== (\S+)(?: (.+))?$/s.exec(line) ?? [];
    if (topic === undefined) {
      if (line.trim() !== '') open?.lines.push(line.slice(1));
      continue;
    }
    if (open !== undefined) sections.set(open.topic, open.lines);
    if (why !== undefined) sections.set(topic, { why });
    open = why === undefined ? { topic, lines: [] } : undefined;
  }
  return sections;
}
