/**
 * The server-sent events for one client that follows a key. The HTTP server pulls them with `read`, as fast as the client takes them.
 *
 * Stored records come from the key index, a page whenever the buffer is empty. New ones are pushed by the feed, the one consumer of the
 * topic on this node. If a phone on a slow link lets its buffer fill up, the reader goes back to the index, so it loses nothing. It is cut
 * off only if it takes nothing for `liveStallMsMax`, or while `liveLagBytesMax` of new records arrive.
 *
 * A node has thousands of readers, so each has no timer, no stream, and no reference to its request.
 */
import type { Clock } from '@ottla/base';
import type { HttpError } from '@ottla/http-guards';
import type { CutOffReason, PulledBody } from '../node-access.ts';
import { EventBuffer, type SharedEvent, sharedEvent, type Unsent } from './event-buffer.ts';
import { type Cursor, eventText, failureText, tokenExpired } from './events.ts';
import { KeyPosition, type KeyStart } from './key-position.ts';
import { liveCheckMs, liveLagBytesMax, liveQueueBytesMax, liveQuietMsMax, liveStallMsMax } from './limits.ts';

/** What a reader needs of its feed. */
export interface ReaderSource {
  readonly clock: Clock;
  readonly unsent: Unsent;
  /** The next offset of the feed in each partition. All records below it have been offered to the readers. */
  readonly offsets: readonly number[];
  /** Gives the reader its next page of the index, or fails it. */
  catchUp(reader: LiveReader): Promise<void>;
  /** The last call for this reader. */
  remove(reader: LiveReader, cutOff: CutOffReason | undefined): void;
}

/** What a reader may follow, and for how long. */
export interface ReaderTerms {
  /** The key in latin1, with one character for each byte. */
  readonly key: string;
  readonly tokenId: string | undefined;
  /** Infinite without a token. */
  readonly expiresAtMs: number;
}

/** open → failed (the waiting events and the failure are still sent) → ended */
export class LiveReader implements PulledBody {
  readonly terms: ReaderTerms;
  readonly position: KeyPosition;
  readonly #source: ReaderSource;
  readonly #buffer: EventBuffer;
  #failure: HttpError | undefined;
  #isEnded = false;
  #isCatchingUp = false;
  /** Whether the client has had the `live` event. */
  #hasAnnouncedLive = false;
  /** Set while the client has taken everything, and waits. */
  #wake: (() => void) | undefined;
  /** When the client last took a part. Infinite before the response begins. */
  #takenAtMs = Infinity;
  /** Bytes of the records that the feed has offered since then. */
  #lagBytes = 0;

  constructor(source: ReaderSource, terms: ReaderTerms, start: KeyStart) {
    this.#source = source;
    this.terms = terms;
    this.position = new KeyPosition(start);
    this.#buffer = new EventBuffer(source.unsent);
  }

  get failure(): HttpError | undefined {
    return this.#failure;
  }

  /** When the client last took a part, if events are waiting for it; otherwise undefined. */
  get pausedSinceMs(): number | undefined {
    return this.#buffer.bytes > 0 ? this.#takenAtMs : undefined;
  }

  /** Whether it takes further events. Nothing that arrives after the expiry of its token is sent. */
  isOpen(): boolean {
    if (this.#isEnded || this.#failure !== undefined) return false;
    if (this.#source.clock.wallMs() < this.terms.expiresAtMs) return true;
    this.#endWith(tokenExpired());
    return false;
  }

  async read(): ReturnType<PulledBody['read']> {
    while (this.#buffer.bytes === 0) {
      if (this.#isEnded) throw new Error('the stream has ended');
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        if (!this.position.isLive && !this.#isCatchingUp) void this.#catchUp();
      });
      this.#wake = undefined;
    }
    this.#takenAtMs = this.#source.clock.monotonicMs();
    this.#lagBytes = 0;
    const bytes = this.#buffer.take();
    return { bytes, isLast: this.#failure !== undefined && this.#buffer.bytes === 0 };
  }

  /** A record of the key from the feed. Throws an `HttpError`. */
  offer(partition: number, offset: number, event: SharedEvent): void {
    if (!this.isOpen()) return;
    if (this.position.acceptFromFeed(partition, offset, this.#buffer.bytes < liveQueueBytesMax)) this.#add(event);
    if (this.#wake === undefined && this.#takenAtMs < Infinity) this.#lagBytes += event.bytes.length;
    if (this.#lagBytes > liveLagBytesMax) this.end('slow');
  }

  send(text: string): void {
    if (text !== '') this.#add(sharedEvent(text));
  }

  /** Tells the client once that it has all stored records. */
  announceIfLive(): void {
    if (this.#hasAnnouncedLive || !this.position.isLive) return;
    this.#hasAnnouncedLive = true;
    this.send(eventText(this.position, 'live', { partition: this.position.partition ?? null }));
  }

  /** Cuts off a stalled client, and sends a keep-alive to a quiet one. Call it every `liveCheckMs`. */
  check(nowMs: number): void {
    const pausedMs = nowMs - this.#takenAtMs;
    if (this.#wake === undefined && pausedMs >= liveStallMsMax) this.end('slow');
    else if (this.isOpen() && this.#buffer.bytes === 0 && pausedMs >= liveQuietMsMax - 2 * liveCheckMs)
      this.send(eventText(this.#cursor()));
  }

  /** Sends the failure as the last event. */
  fail(failure: HttpError): void {
    if (this.isOpen()) this.#endWith(failure);
  }

  /** Ends at once, and drops the events that still wait. */
  end(cutOff?: CutOffReason): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#buffer.clear();
    this.#wake?.();
    this.#source.remove(this, cutOff ?? (this.#takenAtMs < Infinity ? reasonOf(this.#failure) : undefined));
  }

  async #catchUp(): Promise<void> {
    this.#isCatchingUp = true;
    await this.#source.catchUp(this);
    this.#isCatchingUp = false;
    this.#wake?.();
  }

  #endWith(failure: HttpError): void {
    this.#failure = failure;
    this.send(failureText(failure, this.#cursor()));
  }

  #add(event: SharedEvent): void {
    this.#buffer.add(event);
    this.#wake?.();
  }

  #cursor(): Cursor {
    this.position.advanceWithFeed(this.#source.offsets);
    return this.position;
  }
}

function reasonOf(failure: HttpError | undefined): CutOffReason | undefined {
  return failure && (failure.code === 'TOKEN_EXPIRED' ? 'expired' : 'failure');
}
