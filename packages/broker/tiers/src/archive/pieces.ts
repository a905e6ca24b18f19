import { forEachBatch } from '@ottla/record-batch';

/** The same batches, in pieces that end with the batch that reaches `bytes`. */
export function piecesOf(batches: Uint8Array, bytes: number): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  let from = 0;
  forEachBatch(batches, (at, size) => {
    if (at + size - from < bytes && at + size < batches.length) return;
    pieces.push(batches.subarray(from, at + size));
    from = at + size;
  });
  return pieces;
}
