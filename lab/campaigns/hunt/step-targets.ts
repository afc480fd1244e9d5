import type { OwnStep as Step, Role } from '../../results/hunts/hunt-steps.ts';

/** The server that has each role. */
export type Servers = Record<Role, string>;

export const targetsOf = ({ on }: Step, servers: Servers): string[] =>
  on === 'both' ? Object.values(servers) : [on === 'active' || on === 'standby' ? servers[on] : on];

/** Returns the options of a step as `lab inject` takes them, with a server for each role. */
export function faultOptionsOf(step: Step, servers: Servers): Record<string, string> {
  const options = Object.entries(step.with ?? {}).map(
    ([name, value]) =>
      [name, value === 'active' || value === 'standby' ? servers[value] : String(value)] as const,
  );
  return Object.fromEntries(options);
}
