import { linkCut } from '../lab/faults/link-cut.ts';
import { cutOffFromClients } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { everyCableOf, serverLoss } from './parts/on-project.ts';

export const serviceCableCut = usualScenario({
  name: 'service-cable-cut',
  title: 'The active server loses every cable to its clients until the other server has taken over',
  question: 'Does a server give up the service when its clients cannot reach it?',
  needs: ['link'],

  run: cutOffFromClients(linkCut, 'has no cable to its clients'),

  onProject: serverLoss(everyCableOf, ['has no cables', 'is back']),
});
