import { heartbeatFacts } from './heartbeat/facts.ts';
import { keepalivedFacts } from './keepalived/facts.ts';
import type { ManagerProgram } from './manager-program.ts';
import { pacemakerFacts } from './pacemaker/facts.ts';
import { unknownManager } from './unknown-manager.ts';

/** If a server runs several of them, the first one counts. */
export const knownManagers: readonly ManagerProgram[] = [pacemakerFacts, heartbeatFacts, keepalivedFacts];

/** @param name as a record has it, or the name of a systemd unit */
export function managerNamed(name: string | undefined): ManagerProgram {
  return knownManagers.find((each) => each.name === name) ?? unknownManager;
}
