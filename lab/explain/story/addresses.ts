import { serverAt } from '../evidence/states.ts';
import type { Describer, Describers } from './story-line.ts';

/** When lab starts to watch a server, the addresses that it has are reported as added. */
const addressAdded: Describer = ({ node, subject, atMs, shows }, run) =>
  serverAt(run, node, atMs)?.watched === true && atMs >= 1000 && shows !== 'as-found'
    ? { text: `${node} has the address ${subject}`, category: 'detail' }
    : undefined;

const addressRemoved: Describer = ({ node, subject, atMs }, run) =>
  serverAt(run, node, atMs)?.addresses.includes(subject) === true
    ? { text: `${node} no longer has the service address`, category: 'detail' }
    : undefined;

export const addressDescribers: Describers = {
  'address-added': addressAdded,
  'address-removed': addressRemoved,
};
