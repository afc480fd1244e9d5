import type { Lab, Provider } from '../../provider.ts';
import type { OwnStack } from './lab-folder.ts';
import type { Health, ProjectStack, Settings, Stack } from '../../stack.ts';

/** The lab that a command acts on: its name, stack, settings and provider. */
export interface LabSpec {
  /** The folder that holds the state folders of labs: `.lab`. */
  home: string;
  name: string;
  stack: Stack;
  /** Set only for a user's own stack. */
  ownStack?: OwnStack;
  settings: Settings;
  provider: Provider;
  /** The longest stall that passes. If unset, the stack calculates a limit from its settings. */
  maxStallSeconds?: number | undefined;
  /**
   * Restores this snapshot, which an earlier run has made of the lab, instead of the lab as it was built. The
   * cluster in it has these settings.
   */
  snapshot?: { name: string; settings: Settings } | undefined;
  /** True if the command takes the lab down after its run. */
  isTemporary?: boolean | undefined;
}

export type BuiltCluster = Pick<LabSpec, 'stack' | 'settings'>;

/** The same for a user's Vagrant project. lab can reach its machines, but not build or destroy them. */
export interface ProjectSpec extends Omit<LabSpec, 'stack' | 'provider'> {
  stack: ProjectStack;
  provider: Pick<Provider, 'name' | 'capabilities'>;
}

export type AnySpec = LabSpec | ProjectSpec;

export const isOfProject = (spec: AnySpec): spec is ProjectSpec => spec.stack.project !== undefined;

export interface UpOutcome {
  lab: Lab;
  how: 'attached' | 'restored' | 'provisioned';
  seconds: number;
  health: Health;
}
