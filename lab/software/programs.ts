import { corosyncWording } from './corosync/log.ts';
import { drbdWording } from './drbd/log.ts';
import { reactorWording } from './drbd-reactor/log.ts';
import { heartbeatWording } from './heartbeat/log.ts';
import { keepalivedWording } from './keepalived/log.ts';
import { linuxWording } from './linux/log.ts';
import { nfsWording } from './nfs/log.ts';
import { pacemakerWording } from './pacemaker/log.ts';
import { sbdWording } from './sbd/log.ts';
import type { LogLine } from './syslog.ts';
import type { Wording } from './wording.ts';

/** If two programs have a label for the same line, the first one counts. */
export const wordings: readonly Wording[] = [
  pacemakerWording,
  corosyncWording,
  sbdWording,
  heartbeatWording,
  keepalivedWording,
  drbdWording,
  reactorWording,
  nfsWording,
  linuxWording,
];

const topics = {
  ...pacemakerWording.topics,
  ...corosyncWording.topics,
  ...heartbeatWording.topics,
  ...keepalivedWording.topics,
  ...drbdWording.topics,
  ...linuxWording.topics,
};

export type LogTopic = keyof typeof topics;

/** Returns true if a line is about one of these topics. */
export const isAbout = ({ text }: Pick<LogLine, 'text'>, wanted: readonly LogTopic[]): boolean =>
  wanted.some((topic) => topics[topic].test(text));
