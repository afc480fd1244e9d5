import { linkCut } from '../lab/faults/link-cut.ts';
import { cutOffFromClients } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';

export const serviceCableCut = portableScenario({
  name: 'service-cable-cut',
  title: 'The active server loses every cable to its clients until the other server has taken over',
  question: 'Does a server give up the service when its clients cannot reach it?',
  needs: ['link'],
  withoutModel: { breaks: 'active' },

  run: cutOffFromClients(linkCut, 'has no cable to its clients'),
});
