import { stacks } from '../../lab/cli/registry/stacks.ts';
import { stackSurvives } from './stack-survives.ts';

for (const { name } of stacks) stackSurvives(name);
stackSurvives('pacemaker-centos7', { settings: ['fencing=host'], phases: ['detect', 'fence', 'promote'] });
stackSurvives('pacemaker-centos7', { settings: ['recommended=on'], phases: ['detect', 'fence', 'export'] });
