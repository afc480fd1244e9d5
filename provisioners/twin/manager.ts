import type { Ending, PhaseName } from '../../lab/results/phases.ts';
import type { Resource } from '../../lab/own-cluster/cluster.ts';
import type { PlanSection } from '../../lab/plans/plan.ts';
import type { Budget, Monitor, PhaseMarker, Secrets, Settings, Stack, Takeover } from '../../lab/stack.ts';
import type { Anatomy } from '../../lab/stack/fault-targets.ts';
import type { Timing } from '../../lab/stack/prediction.ts';
import type { Server } from './servers.ts';

/** What differs between twins with heartbeat and with Pacemaker. */
export interface Manager extends Pick<
  Stack,
  'detectionMs' | 'heartbeatIntervalMs' | 'failsBack' | 'validate'
> {
  title: string;
  preferred: Server;
  /** @param serves a command that succeeds on the active server */
  section(settings: Settings, secrets: Secrets, serves: string): PlanSection;
  anatomy(
    settings: Settings,
  ): Pick<Anatomy, 'clusterService' | 'revive' | 'daemons' | 'fences' | 'bootAlone' | 'moves'>;
  parse: Monitor['parse'];
  /** Prints the state of the cluster; `problems` reads it. */
  statusCommand(peer: Server): string;
  problems(status: string): string[];
  /** The phases until the first resource starts. */
  begins(takeover: Takeover, settings: Settings): PhaseMarker[];
  /** The events that show that a resource runs. */
  started(resource: Resource): Ending[];
  awayTerms(takeover: Takeover, settings: Settings, starts: readonly PhaseName[]): Budget['terms'];
  timing(takeover: Takeover, settings: Settings, clients: Timing['clients']): Timing;
}
