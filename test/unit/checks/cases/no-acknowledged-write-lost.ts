import { brokenRecord, recordWithLoss, recordWithSilentClient } from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { withClients } from '../check-cases.ts';
import type { CheckCases } from '../check-cases.ts';

export const cases: CheckCases = {
  passes: [
    { what: 'an older run on NFS, with what it could not see', record: exampleRecord({ unseenLoss: 31 }) },
    {
      what: 'every record found everywhere',
      record: exampleRecord(),
    },
    {
      what: 'records missing in a replica that is cut off, and in no other place',
      record: withClients(({ readBacks }) => ({
        readBacks: readBacks.map((each) =>
          each.reader === 'replica nfs01' ? { ...each, lost: 40, examples: [9], cutOff: true } : each,
        ),
      })),
    },
  ],
  condemns: [
    {
      what: 'records missing in the service that a replica may have which is cut off',
      record: withClients(({ readBacks }) => ({
        readBacks: readBacks.map((each) =>
          each.reader === 'replica nfs01' ? { ...each, cutOff: true } : { ...each, lost: 2, examples: [9] },
        ),
      })),
    },
    {
      what: 'records missing in a replica that DRBD calls up to date',
      record: withClients(({ readBacks }) => ({
        readBacks: readBacks.map((each) =>
          each.reader === 'replica nfs01' ? { ...each, lost: 40, examples: [9] } : each,
        ),
      })),
    },
    {
      what: 'records missing and damaged',
      record: recordWithLoss(),
    },
    {
      what: 'one record damaged on one replica',
      record: withClients(({ readBacks }) => ({
        damaged: 1,
        readBacks: readBacks.map((each) =>
          each.reader === 'replica nfs02' ? { ...each, damaged: 1, examples: [7] } : each,
        ),
      })),
    },
    {
      what: 'a loss that only the sum tells of',
      record: withClients(() => ({ lost: 2 })),
    },
    {
      what: 'a loss that the sum denies',
      record: withClients(({ readBacks }) => ({
        readBacks: readBacks.map((each) => ({ ...each, lost: 1, examples: [9] })),
      })),
    },
    {
      what: 'a loss beside a client that wrote nothing',
      record: {
        ...recordWithSilentClient(),
        clients: recordWithSilentClient().clients.map((client) =>
          client.name === 'sv01' ? { ...client, lost: 1 } : client,
        ),
      },
    },
  ],
  leavesUnknown: [
    {
      what: 'a current replica that could not be read',
      record: exampleRecord({
        events: [
          {
            atMs: 9,
            uncertaintyMs: 0,
            source: 'lab',
            kind: 'replica-not-read',
            text: 'the replica of nfs02 could not be read',
          },
        ],
      }),
    },
    { what: 'a run without clients', record: brokenRecord() },
    {
      what: 'a client that acknowledged nothing',
      record: recordWithSilentClient(),
    },
    {
      what: 'records that nobody read back',
      record: withClients(() => ({ lost: null, damaged: null, readBacks: [] })),
    },
    {
      what: 'records that only their writer read back',
      record: withClients(({ name, readBacks }) => ({
        readBacks: readBacks.slice(0, 1).map((each) => ({ ...each, reader: `client ${name}` })),
      })),
    },
    {
      what: 'records that only a replica holds which is cut off',
      record: withClients(({ readBacks }) => ({
        readBacks: readBacks.slice(0, 1).map((each) => ({ ...each, reader: 'replica nfs01', cutOff: true })),
      })),
    },
    {
      what: 'a reader that found fewer records than were acknowledged and misses none',
      record: withClients(({ readBacks }) => ({
        readBacks: readBacks.map((each) => ({ ...each, records: 0 })),
      })),
    },
  ],
};
