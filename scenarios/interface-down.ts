import { interfaceDown } from '../lab/faults/interface-down.ts';
import { cutOffFromClients } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const interfaceDownScenario = usualScenario({
  name: 'interface-down',
  title: 'The interface to the clients is taken down inside the active server, then up again',
  question: 'Does the cluster notice a card that is down, and does only one server stay active?',
  run: cutOffFromClients(interfaceDown, 'has its interface down'),
});
