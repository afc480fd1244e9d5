import { interfaceDown } from '../lab/faults/interface-down.ts';
import type { Scenario } from '../lab/scenario.ts';
import { withoutFaultTargets } from './parts/skip-reasons.ts';
import { cutOffFromClients } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';

export const interfaceDownScenario: Scenario = {
  name: 'interface-down',
  title: 'The interface to the clients is taken down inside the active server, then up again',
  question: 'Does the service move after an ifdown, and does only one server stay active?',
  needs: [],
  unsuited: withoutFaultTargets,
  run: (stage) => cutOffFromClients(stage, interfaceDown, 'has its interface down'),
  checks: usualChecks,
};
