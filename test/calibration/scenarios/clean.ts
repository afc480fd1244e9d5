import type { Scenario } from '../../../index.ts';
import { checks, withPlants } from './plants.ts';

export const scenario: Scenario = {
  name: 'clean',
  title: 'The restart that a rollback needs, without the rollback',
  question: 'Does lab find nothing?',
  needs: ['network-rules'],
  run: (stage) => withPlants(stage, (plants) => plants.restart()),
  checks,
};
