import type { DetectionRules } from '../../campaigns/tune/subject.ts';
import type { OwnCluster } from '../../own-cluster/cluster.ts';
import { resourcesOf } from '../../own-cluster/resources.ts';
import { valueOf } from '../../own-cluster/source.ts';
import { shortStartDelay } from './sbd-start-delay.ts';

/** Returns what a user's files say about changing the timer that declares a server dead. */
export function detectionRulesOf(cluster: OwnCluster): DetectionRules {
  const reasons = [cloudOf(cluster), ownPingsOf(cluster), unequalInstancesOf(cluster)].filter(
    (reason) => reason !== undefined,
  );
  return {
    whyKeepDetection: reasons.length === 0 ? undefined : reasons.join(' '),
    whyNotLonger: (changed) => unequalInstancesOf(cluster) ?? shortStartDelay(cluster, changed),
    furtherRisk: severalInstancesOf(cluster),
  };
}

/** The setting advert_int stands for all instances, and an interval of its own has a reason that lab cannot see. */
function unequalInstancesOf({ configurations }: OwnCluster): string | undefined {
  for (const { keepalived } of configurations) {
    const intervals = (keepalived?.instances ?? []).map(({ name, options }) => ({
      name,
      seconds: Number(valueOf(options, 'advert_int') ?? 1),
    }));
    if (new Set(intervals.map(({ seconds }) => seconds)).size < 2) continue;
    const each = intervals.map(({ name, seconds }) => `${name}: ${seconds}`).join(', ');
    return `The VRRP instances differ in advert_int (${each}), so lab changes none of them.`;
  }
  return undefined;
}

function severalInstancesOf({ configurations }: OwnCluster): string | undefined {
  const instances = configurations.flatMap(({ keepalived }) => keepalived?.instances ?? []);
  const names = [...new Set(instances.map(({ name }) => name))];
  if (names.length < 2) return undefined;
  return `it changes all instances (${names.join(', ')}), and any other machine in one of them needs the same value`;
}

/** These options decide how soon Corosync hears a server again after a pause (corosync.conf(5)). */
const pingOption = /\.(knet_(?:ping_interval|ping_timeout|pong_count))$/;

function ownPingsOf({ configurations }: OwnCluster): string | undefined {
  const options = configurations.flatMap(({ corosync }) => corosync?.options ?? []);
  const [name] = options.flatMap((option) => pingOption.exec(option.name)?.[1] ?? []);
  return (
    name && `corosync.conf sets ${name}, which was chosen for this token, so lab does not shorten the token.`
  );
}

/** The guides of these clouds ask for a long token timeout, because their maintenance pauses the servers. */
const cloudAgents = { Azure: /azure/i, AWS: /aws|\bec2$/i, 'Google Cloud': /gce|gcp/i };

/** Says on which cloud a cluster runs, if its agents show that. */
function cloudOf({ configurations }: OwnCluster): string | undefined {
  const types = configurations.flatMap((each) => resourcesOf(each)).map(({ type }) => type);
  const [cloud] =
    Object.entries(cloudAgents).find(([, agents]) => types.some((type) => agents.test(type))) ?? [];
  return (
    cloud &&
    `The cluster runs on ${cloud}, whose guides ask for a long token timeout, so lab does not shorten it.`
  );
}
