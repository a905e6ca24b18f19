/** Decodes an lz4 block inside the workspace. The native module has no call that writes into given memory. */
import { copyMatch, copyWords, type Workspace } from './workspace.ts';

/** Positions in the workspace. */
export interface Lz4Job {
  readonly at: number;
  readonly endsAt: number;
  readonly outputAt: number;
  readonly outputEndMax: number;
  /** Matches may reach back to here: the start of the block, or that of the frame if its blocks are linked. */
  readonly historyAt: number;
}

/**
 * Returns the end of the output, or -1 if the block is damaged or its output does not fit. A block is a series of sequences, each with
 * literals and a match. The last one has only literals.
 */
export function decodeLz4Block(space: Workspace, job: Lz4Job): number {
  const { bytes, view } = space;
  const { endsAt, outputEndMax, historyAt } = job;
  let { at, outputAt } = job;
  while (at < endsAt) {
    const token = bytes[at++] as number;
    let count = token >> 4;
    for (let byte = count === 15 ? 255 : 0; byte === 255; count += byte) {
      if (at >= endsAt) return -1;
      byte = bytes[at++] as number;
    }
    if (count > endsAt - at || count > outputEndMax - outputAt) return -1;
    copyWords(view, at, outputAt, count);
    at += count;
    outputAt += count;
    if (at === endsAt) return outputAt;
    const distance = view.getUint16(at, true);
    at += 2;
    count = (token & 15) + 4;
    for (let byte = count === 19 ? 255 : 0; byte === 255; count += byte) {
      if (at >= endsAt) return -1;
      byte = bytes[at++] as number;
    }
    if (distance === 0 || distance > outputAt - historyAt || count > outputEndMax - outputAt) return -1;
    copyMatch(space, outputAt, distance, count);
    outputAt += count;
  }
  return -1;
}
