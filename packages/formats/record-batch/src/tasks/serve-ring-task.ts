/** Opens the batches of a `BatchRing` in a worker thread. A batch with any fault gets no timestamps, and the event loop then names the fault. */
import type { WorkerTask } from '@ottla/base';
import { DECOMPRESSION_LIMITS, MAIN_THREAD_OPENED_BYTES_MAX } from '../limits.ts';
import { BatchRing } from './batch-ring.ts';
import { timesIfValid } from './read-times-task.ts';

export interface ServeRingInput {
  /** The shared memory of the ring. */
  readonly memory: Uint8Array;
  /** The task ends when nobody has woken it for that long, or after that many waits or batches. */
  readonly idleMsMax: number;
  readonly waitsMax: number;
  readonly batchesMax: number;
}

const limits = { outputBytesMax: MAIN_THREAD_OPENED_BYTES_MAX, ratioMax: DECOMPRESSION_LIMITS.ratioMax };

export const serveRingTask: WorkerTask<ServeRingInput, { readonly batches: number }> = {
  name: 'record-batch.serve-ring',
  run({ memory, idleMsMax, waitsMax, batchesMax }, tools) {
    const ring = new BatchRing(memory);
    let [batches, waits] = [0, 0];
    while (batches < batchesMax && waits < waitsMax) {
      const number = ring.claim();
      if (number !== undefined) {
        const { batch, needsKeys } = ring.read(number);
        ring.finish(number, timesIfValid(batch, needsKeys, limits, tools));
        batches += 1;
      } else if (ring.awaitBatch(idleMsMax)) waits += 1;
      else break;
    }
    return { batches };
  },
};
