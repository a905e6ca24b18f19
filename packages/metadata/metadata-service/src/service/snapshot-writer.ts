/**
 * Encodes an image as a snapshot, a few records in each turn of the event loop. The image is immutable, so the node can
 * continue in the meantime.
 */
import type { Timers } from '@ottla/base';
import { encodeRecords, type MetadataImage, type MetadataRecord, snapshotRecords } from '@ottla/metadata-core';
import { snapshotBytesPerTurn, snapshotRecordsPerTurn } from '../limits.ts';

/** The pieces of the snapshot; undefined if `isOver` returned true in between. */
export function writeSnapshot(
  image: MetadataImage,
  timers: Timers,
  isOver: () => boolean,
): Promise<readonly Uint8Array[] | undefined> {
  const records = snapshotRecords(image);
  const pieces: Uint8Array[] = [];
  let next = records.next();
  function* ofTurn(): Generator<MetadataRecord, undefined> {
    for (let count = 0; count < snapshotRecordsPerTurn && next.done !== true; count += 1) {
      const { value } = next;
      next = records.next();
      yield value;
    }
  }
  return new Promise((resolve) => {
    const turn = (): void => {
      if (isOver()) {
        resolve(undefined);
        return;
      }
      pieces.push(encodeRecords(ofTurn(), snapshotBytesPerTurn));
      if (next.done === true) resolve(pieces);
      else timers.soon(turn);
    };
    timers.soon(turn);
  });
}
