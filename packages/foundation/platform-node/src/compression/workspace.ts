/**
 * The memory into which the decoders of a thread write. A new buffer for each batch would cost more than the decoding: V8 collects the whole
 * heap for every 64 MB of them. Pages that no batch has reached take no physical memory.
 *
 *   output | margin | input | margin
 *
 * The decoders for lz4 and snappy copy in steps of eight bytes, so they read and write a little beyond the end of a copy. They take their
 * input from this memory too, so that the margins cover both.
 */
import { WORKSPACE_INPUT_BYTES, WORKSPACE_OUTPUT_BYTES } from './limits.ts';
import { lazily } from './native-module.ts';

const marginBytes = 64;
/** The position of the input that `withInput` has copied. */
export const inputAt: number = WORKSPACE_OUTPUT_BYTES + marginBytes;

export interface Workspace {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

export const workspace: () => Workspace = lazily(() => {
  const bytes = new Uint8Array(inputAt + WORKSPACE_INPUT_BYTES + marginBytes);
  return { bytes, view: new DataView(bytes.buffer) };
});

/** The workspace with a copy of `input` at `inputAt`; undefined if it does not fit. */
export function withInput(input: Uint8Array): Workspace | undefined {
  if (input.length > WORKSPACE_INPUT_BYTES) return undefined;
  const space = workspace();
  space.bytes.set(input, inputAt);
  return space;
}

/** Copies at least `count` bytes, from the first to the last. If the ranges overlap, `from` must be at least four bytes before `to`. */
export function copyWords(view: DataView, from: number, to: number, count: number): void {
  let done = 0;
  do {
    view.setInt32(to + done, view.getInt32(from + done, true), true);
    view.setInt32(to + done + 4, view.getInt32(from + done + 4, true), true);
    done += 8;
  } while (done < count);
}

/** Repeats the output from `distance` bytes before `to`. A count above the distance repeats a pattern. */
export function copyMatch({ bytes, view }: Workspace, to: number, distance: number, count: number): void {
  if (distance >= 4) copyWords(view, to - distance, to, count);
  else for (let at = to; at < to + count; at += 1) bytes[at] = bytes[at - distance] as number;
}
