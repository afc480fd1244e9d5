import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Ending } from '../../../lab/results/phases.ts';
import type { LiveSettings, Secrets, Setting, Settings } from '../../../lab/stack.ts';
import type { HealthCheck, Manager } from '../../model/cluster-model.ts';
import type { Server } from './servers.ts';
import type { ClusterTimer } from '../../../lab/results/cluster/twin-facts.ts';
import type { Layout } from './layout.ts';
import type { System } from '../basics/system.ts';

/** The log that receives the messages of the cluster manager, whichever syslog facility the user chose. */
export const clusterLog = '/var/log/lab-cluster.log';

/** A cluster manager that twins can run. */
export interface TwinManager {
  /** The packages whose versions the list of stand-ins names. */
  software: readonly (keyof System['versions'])[];
  designOf: (layout: Layout) => ManagerDesign;
}

/** What differs between twins with heartbeat, Pacemaker and keepalived. */
export interface ManagerDesign {
  title: string;
  preferred: Server;
  /** The settings of the stand-ins that come with this manager, such as the power switch. */
  settings: Setting[];
  validate(settings: Settings): string[];
  /** Returns the steps that set up the manager. `serves` is a command that succeeds on the active server. */
  steps(settings: Settings, secrets: Secrets, serves: string): PlanStep[];
  /** Absent if the manager must be restarted for every setting. */
  live?: LiveSettings;
  /** The events that show that a resource runs. */
  started(resource: Resource): Ending[];
  model(settings: Settings): Manager;
  /** Returns the timers after which the cluster acts by itself, so that a report can tell if a run ended first. */
  timers(settings: Settings): ClusterTimer[];
  /** Health checks for what the manager relies on, such as its quorum device. */
  health?: HealthCheck | undefined;
}
