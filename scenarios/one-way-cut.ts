import { partition } from '../lab/faults/partition.ts';
import { serverResumes, outlastDetection } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const oneWayCut = usualScenario({
  name: 'one-way-cut',
  title: 'The standby cannot hear the active server, which still hears the standby',
  question: 'Does a one-way network failure make both servers active?',
  needs: ['network-rules'],

  async run(stage, server, standby) {
    const { networks } = stage.faultTargets();
    const all = [...new Set([networks.service, networks.replication, ...networks.heartbeat])];
    const cut = partition({ networks: all, peer: standby, direction: 'out' });
    const title = `${standby} cannot hear ${server}`;

    // `servesOn`: the active server keeps serving its clients while the standby declares it dead.
    await stage.window({ name: 'cut', title, from: server, cause: 'node-lost', servesOn: true }, () =>
      outlastDetection(stage, cut, server),
    );
    await serverResumes(stage, cut, server, `${standby} hears ${server} again`);
  },
});
