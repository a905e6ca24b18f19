/**
 * Computes a last stable offset for a single key. If a transaction is open since offset 5, and another one has committed this key at 9, the
 * key is readable. With the partition's last stable offset, one killed producer would stop the transactions of all keys.
 */
import { type Offset, releaseAll } from '@ottla/base';
import {
  batchBaseOffset,
  batchEndOffset,
  batchProducerEpoch,
  batchProducerId,
  type KeyHash,
} from '@ottla/record-batch';
import { DECIDED_KEYS_MAX } from '../limits.ts';
import type { KeyIndex } from './key-index.ts';
import { batchesOf } from './scan.ts';

export interface OwnTransaction {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** For each key, an offset below which all its transactions have ended. A busy key would otherwise read all its batches each time. */
const decidedEnds = new WeakMap<KeyIndex, Map<string, number>>();

/** The key's first indexed record in an undecided transaction, one without a marker below the high watermark. `own` is ignored. */
export async function firstUndecided(
  index: KeyIndex,
  key: KeyHash,
  own: OwnTransaction | undefined,
): Promise<{ readonly offset: number; readonly producerId: number } | undefined> {
  const { endOffset } = index;
  const { log, records } = index.source;
  const unstableOffset = log.firstUnstableOffset ?? endOffset;
  if (unstableOffset >= endOffset) {
    decidedEnds.delete(index);
    return undefined;
  }
  const name = `${key.hash} ${key.check}`;
  let startOffset = Math.max(unstableOffset, records.startOffset, decidedEnds.get(index)?.get(name) ?? 0);
  for (let hasOwn = false; startOffset < endOffset;) {
    const [row] = await index.find({
      key,
      startOffset,
      endOffset,
      backwards: false,
      rowsMax: 1,
      onlyTransactional: true,
    });
    if (row === undefined) break;
    const { offset } = row;
    const batch = await batchAt(index, offset);
    startOffset = batch?.endOffset ?? offset + 1;
    if (batch !== undefined && log.producers.isUndecided(batch.producerId, offset, log.highWatermark)) {
      const { producerId, producerEpoch } = batch;
      if (producerId !== own?.producerId || producerEpoch !== own.producerEpoch) return { offset, producerId };
      hasOwn = true;
    }
    if (!hasOwn) rememberDecided(index, name, startOffset);
  }
  return undefined;
}

/** The producer and end offset of the batch with this offset; undefined if the record was removed meanwhile. */
async function batchAt(
  { source }: KeyIndex,
  offset: number,
): Promise<(OwnTransaction & { readonly endOffset: number }) | undefined> {
  const range = { startOffset: offset as Offset, endOffsetMax: source.log.writtenEndOffset, bytesMax: 1 };
  const read = batchesOf(
    await source.records.read({ ...range, minOneBatch: true, readAhead: false, isLookup: true }),
    offset,
  );
  try {
    const [bytes] = read.chunks;
    if (bytes === undefined || batchBaseOffset(bytes, 0) > offset) return undefined;
    return {
      producerId: batchProducerId(bytes, 0),
      producerEpoch: batchProducerEpoch(bytes, 0),
      endOffset: batchEndOffset(bytes, 0),
    };
  } finally {
    releaseAll(read.bufferRefs);
  }
}

function rememberDecided(index: KeyIndex, name: string, endOffset: number): void {
  const ends = decidedEnds.get(index) ?? new Map<string, number>();
  ends.delete(name);
  decidedEnds.set(index, ends.set(name, endOffset));
  if (ends.size > DECIDED_KEYS_MAX) ends.delete(ends.keys().next().value as string);
}
