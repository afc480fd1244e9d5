import type { Advice } from '../../results/advice.ts';
import type { ChosenChange, DescribedChange, Flaw, Instructions } from '../../results/tuning.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import type { Scenario } from '../../scenario.ts';

/** Advice that a tuning may adopt. */
export interface Change extends Advice {
  purpose: ChosenChange['purpose'];
  /** The finding of the audit that it removes. */
  finding?: string;
  /** The part of the proof that would show its risk. */
  riskShowsIn?: 'pause' | 'cut';
  /** What to try instead if the proof fails. */
  milder?: Change | undefined;
}

/** How a change plan leads from the unchanged twin to a variant. */
export interface Route {
  /** The unchanged twin. */
  spec: LabSpec;
  /** False if the twin cannot run some steps, so that the variant needs a twin of its own. */
  isWhole: boolean;
  apply: Scenario;
  reboot: Scenario;
  undo: Scenario;
}

/** The cluster with some changes. */
export interface Variant {
  spec: LabSpec;
  /** The serious findings and warnings of its audit that lab.yaml does not accept. */
  flaws: Flaw[];
  instructions: Instructions;
  /** Absent if there is no plan, or the twin can run nothing of it. */
  route?: Route | undefined;
  /** Why the changes have no plan, although they need one. */
  whyNoPlan?: string | undefined;
}

/** What limits a change of the timer that declares a server dead. */
export interface DetectionRules {
  /** Says why the timer must not be shortened, e.g. because a cloud asks for it. */
  whyKeepDetection?: string | undefined;
  /** Says why the timer must not be as long as it is in this cluster; undefined if it may. */
  whyNotLonger?: (changed: Pick<LabSpec, 'stack' | 'settings'>) => string | undefined;
  /** A risk that any new value has. */
  furtherRisk?: string | undefined;
}

/** What is tuned: the files of a user's cluster, or a stack with its settings. */
export interface Subject extends DetectionRules {
  /** The changes that follow from the configuration alone: remedies, and recipes such as portblock. */
  changes: readonly Change[];
  /** Returns the cluster that is built with these changes. */
  variant(changes: readonly Change[]): Promise<Variant>;
  /** True if the user has accepted that the servers may both be active when they lose each other. */
  acceptsSplitBrain: boolean;
  /** Set if the cluster lacks fencing, and could have it. It is tried, and never adopted. */
  fenceDevice?: Change | undefined;
  assumptions: string[];
}

export function described({ change, reason, risk, source, set = [], setting }: Advice): DescribedChange {
  return {
    change,
    reason: reason ?? null,
    risk: risk ?? null,
    source: source ?? null,
    set: [...set],
    setting: setting ?? null,
  };
}
