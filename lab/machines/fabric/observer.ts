import type { NetworkEvent, NetworkEventFilter } from './network-event.ts';
import { frameWatch } from './frame-watch.ts';
import type { Segment, Tap } from './port.ts';

/**
 * Taps segments and reports what matches, as stated at NetworkEventFilter.
 * @returns a function that ends it
 */
export function observe(
  segments: Iterable<Segment>,
  filter: NetworkEventFilter,
  report: (networkEvent: NetworkEvent) => void,
): () => void {
  const ends = [...segments].map((segment) => {
    const watch = frameWatch(filter, report);
    const tap: Tap = (port, chunk, start, end, atMs) => {
      watch(port.node, segment.name, chunk, start, end, atMs);
    };
    segment.taps = [...segment.taps, tap];
    return () => {
      segment.taps = segment.taps.filter((one) => one !== tap);
    };
  });
  return () => {
    for (const end of ends) end();
  };
}
