import { crc32 } from 'node:zlib';
import type { WriterData } from '../../probe.ts';
import { rangesOf } from '../../results/clients/missing-writes.ts';
import type { ClientResult, ReadBack } from '../../results/record.ts';

/**
 * The length of a record (the line that one write appends), including its newline. A shorter record is torn.
 * The length is small enough that one write appends a whole record.
 */
export const recordBytes = 128;

const sequenceDigits = 10;
const examplesKept = 10;
/** The beginning of a record, with its client and its sequence number. */
const header = /lab1 ([a-z][a-z0-9-]{0,30}) (\d{10}) /g;

interface FoundRecord {
  client: string;
  sequence: number;
  /**
   * CRC-32 of the payload, or null unless the record is complete and has the payload expected for its client
   * and sequence.
   */
  crc: string | null;
}

/**
 * Returns the payload of a write: `<client>:<sequence>;`, repeated and cut so that the record is
 * `recordBytes` long. A record can therefore be verified without other data, and even a fragment shows which
 * write it is from.
 */
export function payloadOf(client: string, sequence: number): string {
  const unit = `${client}:${padded(sequence)};`;
  const payloadBytes = recordBytes - `lab1 ${client} ${padded(sequence)} 01234567 \n`.length;
  return unit.repeat(Math.ceil(payloadBytes / unit.length)).slice(0, payloadBytes);
}

/** CRC-32 (ISO 3309, as zlib and gzip compute it), eight lower-case hex digits. */
export function crcOf(payload: string): string {
  return crc32(payload).toString(16).padStart(8, '0');
}

/**
 * The line a writer appends for one write, 128 bytes of ASCII:
 *
 *     lab1 <client> <sequence, ten digits> <CRC-32 of the payload, eight hex digits> <payload>\n
 */
export function formatRecord(client: string, sequence: number): string {
  const payload = payloadOf(client, sequence);
  return `lab1 ${client} ${padded(sequence)} ${crcOf(payload)} ${payload}\n`;
}

/**
 * Finds the records in a file's text, in file order and with duplicates. A torn record does not hide the next
 * one, even without a newline between them. Text that is not a record is skipped.
 */
export function parseRecords(text: string): FoundRecord[] {
  return [...recordsIn(text)];
}

/** Yields one record at a time, because a long measurement has hundreds of thousands. */
function* recordsIn(text: string): Generator<FoundRecord> {
  for (const { 1: client = '', 2: digits, index } of text.matchAll(header)) {
    const sequence = Number(digits);
    const intact = text.startsWith(formatRecord(client, sequence), index);
    yield { client, sequence, crc: intact ? crcOf(payloadOf(client, sequence)) : null };
  }
}

type Written = Pick<WriterData, 'client' | 'ledger'>; // `ledger` lists the client's acknowledged writes.

/**
 * Compares a client's acknowledged writes with what each reader (another client or a replica) found. One
 * reader is enough to count a write as lost or damaged. Outdated replicas (`cutOff`) are ignored; if no other
 * reader is left, both counts are null.
 */
export function readBacksOf(
  written: Written,
  texts: readonly { reader: string; text: string; cutOff?: boolean }[],
): Pick<ClientResult, 'lost' | 'damaged' | 'readBacks'> {
  const found = texts.map(({ text, ...source }) => ({ ...source, ...compare(written, text) }));
  const readBacks = found.map(({ reader, cutOff, records, lost, damaged }): ReadBack => {
    const missing = [...lost, ...damaged].sort((a, b) => a - b);
    return {
      reader,
      records,
      lost: lost.length,
      damaged: damaged.length,
      examples: missing.slice(0, examplesKept),
      missing: rangesOf(missing),
      ...(cutOff ? { cutOff } : {}),
    };
  });
  const currentReaders = found.filter(({ cutOff }) => !cutOff);
  if (currentReaders.length === 0) return { lost: null, damaged: null, readBacks };
  const lost = new Set(currentReaders.flatMap((each) => each.lost));
  const damaged = new Set(currentReaders.flatMap((each) => each.damaged).filter((each) => !lost.has(each)));
  return { lost: lost.size, damaged: damaged.size, readBacks };
}

/**
 * Finds the acknowledged writes that are lost (no record at all) or damaged (only torn or altered records, or
 * a wrong CRC). Duplicates and unacknowledged records are ignored.
 */
function compare(
  { client, ledger: acknowledged }: Written,
  text: string,
): { records: number; lost: number[]; damaged: number[] } {
  const intact = new Map<number, string>();
  const seen = new Set<number>();
  for (const record of recordsIn(text)) {
    if (record.client !== client) continue;
    seen.add(record.sequence);
    if (record.crc !== null) intact.set(record.sequence, record.crc);
  }
  const missing = acknowledged
    .filter(({ sequence, crc }) => intact.get(sequence) !== crc.toLowerCase())
    .map(({ sequence }) => sequence);
  return {
    records: intact.size,
    lost: missing.filter((sequence) => !seen.has(sequence)),
    damaged: missing.filter((sequence) => seen.has(sequence)),
  };
}

function padded(sequence: number): string {
  return String(sequence).padStart(sequenceDigits, '0');
}
