/** Transfers all bytes, although one system call may transfer fewer. */
import { callBytesMax, writevChunksMax } from '../limits.ts';
import type { SystemCalls } from './system-calls.ts';

/** Reads until `target` is full or the file ends. Returns the number of bytes. */
export async function readFully(
  calls: SystemCalls,
  descriptor: number,
  target: Uint8Array,
  position: number,
): Promise<number> {
  let done = 0;
  while (done < target.length) {
    const length = Math.min(target.length - done, callBytesMax);
    const count = await calls.read(descriptor, target, done, length, position + done);
    if (count === 0) break;
    done += count;
  }
  return done;
}

/** Writes all chunks in order, however little each call writes. */
export async function writeFully(
  calls: SystemCalls,
  descriptor: number,
  chunks: readonly Uint8Array[],
  position: number,
): Promise<void> {
  let rest = chunks;
  let at = position;
  for (;;) {
    const batch = firstBatch(rest);
    if (batch.length === 0) return;
    const count = await calls.write(descriptor, batch, at);
    if (count <= 0) throw new Error('the system took no bytes of a write and gave no reason');
    rest = without(rest, count);
    at += count;
  }
}

/** The chunks at the front that fit into one call. Usually these are all chunks, and the list is not copied. */
function firstBatch(chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  let bytes = 0;
  let count = 0;
  for (const chunk of chunks) {
    if (count === writevChunksMax || bytes + chunk.length > callBytesMax) break;
    bytes += chunk.length;
    count += 1;
  }
  const [first] = chunks;
  if (count === 0 && first !== undefined) return [first.subarray(0, callBytesMax)];
  if (bytes === 0 && count < chunks.length) return firstBatch(chunks.slice(count));
  if (bytes === 0) return [];
  return count === chunks.length ? chunks : chunks.slice(0, count);
}

/** The rest of the chunks after the first `count` bytes. */
export function without(chunks: readonly Uint8Array[], count: number): readonly Uint8Array[] {
  let left = count;
  for (let index = 0; index < chunks.length; index += 1) {
    const chunk = chunks[index] as Uint8Array;
    if (left < chunk.length) return [chunk.subarray(left), ...chunks.slice(index + 1)];
    left -= chunk.length;
  }
  return [];
}
