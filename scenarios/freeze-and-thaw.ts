import { freeze } from '../lab/faults/freeze.ts';
import { serverFails, serverResumes } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';

const frozen = freeze();

export const freezeAndThaw = portableScenario({
  name: 'freeze-and-thaw',
  title: 'The active server freezes until the other one has taken over, then resumes',
  question: 'What happens when a server resumes after a freeze and still believes it is active?',
  needs: frozen.needs,
  withoutModel: { breaks: 'active' },

  async run(stage, victim) {
    await serverFails(stage, [frozen], victim, `${victim} is frozen`);
    await serverResumes(stage, frozen, victim, `${victim} resumes`);
  },
});
