import type { Fault } from '../../lab/fault.ts';
import type { Stage } from '../../lab/scenario.ts';
import { serverResumes } from './recovery.ts';

/** Breaks each card of the active server that leads to its clients, until the other server has taken over. */
export async function loseClients(stage: Stage, fault: (nic: string) => Fault, what: string): Promise<void> {
  const victim = await stage.active();
  await stage.baseline(3000);
  const cables = stage.nicsOf(victim, stage.anatomy().networks.service).map((nic) => fault(nic));

  await stage.window(
    { name: 'failover', title: `${victim} ${what}`, from: victim, cause: 'node-lost' },
    async () => {
      for (const cable of cables) await stage.inject(cable, victim);
      await stage.clientsWrite();
    },
  );
  await serverResumes(stage, cables.toReversed(), victim, `${victim} is back`);
}
