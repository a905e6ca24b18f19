/** Decodes a raw snappy block inside the workspace. The native module has no call that writes into given memory. */
import { copyMatch, copyWords, type Workspace } from './workspace.ts';

/** Positions in the workspace. The input starts after the block's length. */
export interface SnappyJob {
  readonly at: number;
  readonly endsAt: number;
  readonly outputAt: number;
  readonly outputEndsAt: number;
}

/** The two lowest bits of the tag with which each element starts. */
const Element = { literal: 0, shortCopy: 1, copy: 2 } as const;

/** Returns whether the block is valid and fills its output exactly. */
export function decodeSnappyBlock(space: Workspace, job: SnappyJob): boolean {
  const { bytes, view } = space;
  const { endsAt, outputEndsAt, outputAt: historyAt } = job;
  let { at, outputAt } = job;
  while (at < endsAt) {
    const tag = bytes[at++] as number;
    const element = tag & 3;
    let count = (tag >> 2) + 1;
    if (element === Element.literal) {
      // 61 to 64 mean that the count follows in one to four bytes.
      if (count > 60) {
        const countBytes = count - 60;
        count = ((view.getInt32(at, true) << (32 - 8 * countBytes)) >>> (32 - 8 * countBytes)) + 1;
        at += countBytes;
      }
      if (count > endsAt - at || count > outputEndsAt - outputAt) return false;
      copyWords(view, at, outputAt, count);
      at += count;
    } else {
      let distance: number;
      if (element === Element.shortCopy) {
        count = ((tag >> 2) & 7) + 4;
        distance = ((tag >> 5) << 8) | (bytes[at] as number);
        at += 1;
      } else if (element === Element.copy) {
        distance = view.getUint16(at, true);
        at += 2;
      } else {
        distance = view.getInt32(at, true);
        at += 4;
      }
      if (distance <= 0 || distance > outputAt - historyAt || count > outputEndsAt - outputAt) return false;
      copyMatch(space, outputAt, distance, count);
    }
    outputAt += count;
  }
  return at === endsAt && outputAt === outputEndsAt;
}
