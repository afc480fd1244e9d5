import { noFalseAlarm } from '../lab/checks/no-false-alarm.ts';
import { serviceStays } from '../lab/checks/service-stays.ts';
import { pause } from '../lab/faults/pause.ts';
import type { Stage } from '../lab/scenario.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualChecks, usualScenario } from './parts/usual-checks.ts';

/** A fencing that has been decided still happens after its delay, although the server is back by then. */
async function outlastFencing(stage: Stage, server: string): Promise<void> {
  const [level] = stage.faultTargets().fenceLevels?.(server) ?? [];
  if (level === undefined) return;
  await stage.observe(level.waitMs + stage.detectionMs);
  await writersRecover(stage);
}

async function comeToRest(stage: Stage): Promise<void> {
  await stage.redundant();
  await stage.settled({ forMs: stage.detectionMs });
}

export const shortPause = usualScenario({
  name: 'short-pause',
  title: 'The active server pauses for a moment, as in a live migration or a snapshot',
  question: 'Does the cluster ride out a pause of pause.seconds, without a takeover or fencing?',
  needs: pause().needs,

  async run(stage, server) {
    const seconds = stage.settings['pause.seconds'];
    const outageMs = typeof seconds === 'number' ? 1000 * seconds : Math.round(stage.detectionMs / 3);
    const fault = pause({ ttlMs: outageMs });
    const title = `${server} pauses for ${outageMs / 1000} s`;
    await stage.window({ name: 'pause', title, from: server, cause: 'none', outageMs }, async () => {
      const { elapsedMs } = await stage.inject(fault, server);
      await stage.observe(Math.max(0, outageMs - elapsedMs));
      await stage.heal(fault, server);
      await writersRecover(stage);
    });
    const wasDeclaredDead = (): boolean => stage.state().servers[server]?.wasDeclaredDead === true;
    // The server may also be declared dead after it has woken, while its links are still down.
    if (!wasDeclaredDead()) await comeToRest(stage);
    if (!wasDeclaredDead()) return;
    await outlastFencing(stage, server);
    await comeToRest(stage);
  },

  checks: [noFalseAlarm, ...usualChecks, serviceStays],
});
