import {
  frameBytesPerSecondMin,
  frameBytesPerSecondPressed,
  frameSilenceMsMax,
  frameSilenceMsPressed,
} from '../limits.ts';

/**
 * Detects frames that arrive too slowly. It only reports them; the connection closes itself.
 *
 * Normally, only time in which the broker could read from the client counts. While other requests wait for the frame's
 * memory, all time since that memory was granted counts. This includes time in which the socket was paused because of
 * the client.
 */
export class FrameWatch {
  #lastByteMs: number;
  #lastFrameByteMs: number;
  /** Bytes in the socket's send buffer at the last check. */
  #bufferedBytes = 0;
  /** Since when the current frame is incomplete without a pause by the broker; undefined if there is no such frame. */
  #frameSinceMs: number | undefined;
  /** Since when the broker waits for bytes of the frame and is not paused itself; undefined if it does not. */
  #readingSinceMs: number | undefined;

  constructor(nowMs: number) {
    this.#lastByteMs = nowMs;
    this.#lastFrameByteMs = nowMs;
  }

  noteBytes(nowMs: number): void {
    this.#lastByteMs = nowMs;
    this.#lastFrameByteMs = nowMs;
  }

  /** The client read data, or could not send any, so it is not idle. This does not count as progress of a frame. */
  noteActivity(nowMs: number): void {
    this.#lastByteMs = nowMs;
  }

  /** The socket's send buffer has this many bytes. If they are fewer than at the last check, the client has read. */
  noteBuffered(nowMs: number, bytes: number): void {
    if (bytes < this.#bufferedBytes) this.noteActivity(nowMs);
    this.#bufferedBytes = bytes;
  }

  /** A frame is incomplete, and the broker is ready to read. */
  inFrame(nowMs: number): void {
    this.#frameSinceMs ??= nowMs;
    this.#readingSinceMs ??= nowMs;
  }

  /** There is no incomplete frame. */
  frameEnded(): void {
    this.#frameSinceMs = undefined;
    this.#readingSinceMs = undefined;
  }

  /** The socket was paused until this moment, so the client could not send. */
  noteResumed(): void {
    this.#readingSinceMs = undefined;
  }

  /** The current frame had to wait for its memory and has it from this moment on. */
  granted(nowMs: number): void {
    this.#frameSinceMs = nowMs;
    this.#readingSinceMs = undefined;
  }

  /** Milliseconds without a byte in either direction. */
  silentMs(nowMs: number): number {
    return nowMs - this.#lastByteMs;
  }

  /** Why the current frame, with `filledBytes` so far, is too slow; undefined if it is not. */
  tooSlow(nowMs: number, filledBytes: number): string | undefined {
    const frame = { filledBytes, sinceMs: this.#readingSinceMs, lastByteMs: this.#lastByteMs };
    return slowness(nowMs, frame, { silenceMsMax: frameSilenceMsMax, bytesPerSecondMin: frameBytesPerSecondMin });
  }

  /** The same check with the stricter limits that apply while other requests wait for the frame's memory. */
  tooSlowForOthers(nowMs: number, filledBytes: number): string | undefined {
    const frame = { filledBytes, sinceMs: this.#frameSinceMs, lastByteMs: this.#lastFrameByteMs };
    return slowness(nowMs, frame, {
      silenceMsMax: frameSilenceMsPressed,
      bytesPerSecondMin: frameBytesPerSecondPressed,
    });
  }
}

interface FrameUnderWay {
  readonly filledBytes: number;
  readonly sinceMs: number | undefined;
  readonly lastByteMs: number;
}

function slowness(
  nowMs: number,
  { filledBytes, sinceMs, lastByteMs }: FrameUnderWay,
  { silenceMsMax, bytesPerSecondMin }: { readonly silenceMsMax: number; readonly bytesPerSecondMin: number },
): string | undefined {
  if (sinceMs === undefined) return undefined;
  if (nowMs - Math.max(sinceMs, lastByteMs) >= silenceMsMax)
    return `no byte for ${silenceMsMax} ms in the middle of a frame`;
  const allowedMs = silenceMsMax + (filledBytes / bytesPerSecondMin) * 1000;
  return nowMs - sinceMs < allowedMs
    ? undefined
    : `${filledBytes} bytes of a frame in ${Math.round(nowMs - sinceMs)} ms`;
}
