/** The response of one reader. A node has thousands, so it has no timer, no stream, and no reference to its request. */
import type { Clock } from '@ottla/base';
import type { HttpError } from '@ottla/http-guards';
import type { CutOffReason, PulledBody } from '../node-access.ts';
import { type Cursor, eventText, failureText, tokenExpired } from './events.ts';
import { KeyPosition, type KeyStart } from './key-position.ts';
import { liveCheckMs, liveLagBytesMax, liveQueueBytesMax, liveQuietMsMax, liveStallMsMax } from './limits.ts';
import { Outbox, type SharedEvent, sharedEvent, type Unsent } from './outbox.ts';

/** What a reader needs of its feed. */
export interface ReaderSource {
  readonly clock: Clock;
  readonly unsent: Unsent;
  /** By partition. All records below them were offered. */
  readonly offsets: readonly number[];
  /** Gives the reader its next page of the index, or fails it. */
  catchUp(reader: LiveReader): Promise<void>;
  /** The last call for this reader. */
  remove(reader: LiveReader, cutOff: CutOffReason | undefined): void;
}

export interface ReaderTerms {
  /** One character for each byte. */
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
  readonly #outbox: Outbox;
  #failure: HttpError | undefined;
  #isEnded = false;
  #isCatchingUp = false;
  #wasLive = false;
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
    this.#outbox = new Outbox(source.unsent);
  }

  get failure(): HttpError | undefined {
    return this.#failure;
  }

  /** Undefined if no events wait. */
  get pausedSinceMs(): number | undefined {
    return this.#outbox.bytes > 0 ? this.#takenAtMs : undefined;
  }

  /** Whether it takes further events. Nothing that arrives after the expiry of its token is sent. */
  isOpen(): boolean {
    if (this.#isEnded || this.#failure !== undefined) return false;
    if (this.#source.clock.wallMs() < this.terms.expiresAtMs) return true;
    this.#endWith(tokenExpired());
    return false;
  }

  async read(): ReturnType<PulledBody['read']> {
    while (this.#outbox.bytes === 0) {
      if (this.#isEnded) throw new Error('the stream has ended');
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        if (!this.position.isLive && !this.#isCatchingUp) void this.#catchUp();
      });
      this.#wake = undefined;
    }
    this.#takenAtMs = this.#source.clock.monotonicMs();
    this.#lagBytes = 0;
    const bytes = this.#outbox.take();
    return { bytes, isLast: this.#failure !== undefined && this.#outbox.bytes === 0 };
  }

  /** A record of the key from the feed. Throws an `HttpError`. */
  offer(partition: number, offset: number, event: SharedEvent): void {
    if (!this.isOpen()) return;
    if (this.position.offered(partition, offset, this.#outbox.bytes < liveQueueBytesMax)) this.#add(event);
    if (this.#wake === undefined && this.#takenAtMs < Infinity) this.#lagBytes += event.bytes.length;
    if (this.#lagBytes > liveLagBytesMax) this.end('slow');
  }

  send(text: string): void {
    if (text !== '') this.#add(sharedEvent(text));
  }

  /** Tells the client once that it has all stored records. */
  announceIfLive(): void {
    if (this.#wasLive || !this.position.isLive) return;
    this.#wasLive = true;
    this.send(eventText(this.position, 'live', { partition: this.position.partition ?? null }));
  }

  /** Call it every `liveCheckMs`. */
  check(nowMs: number): void {
    const pausedMs = nowMs - this.#takenAtMs;
    if (this.#wake === undefined && pausedMs >= liveStallMsMax) this.end('slow');
    else if (this.isOpen() && this.#outbox.bytes === 0 && pausedMs >= liveQuietMsMax - 2 * liveCheckMs)
      this.send(eventText(this.#cursor()));
  }

  fail(failure: HttpError): void {
    if (this.isOpen()) this.#endWith(failure);
  }

  end(cutOff?: CutOffReason): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#outbox.clear();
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
    this.#outbox.add(event);
    this.#wake?.();
  }

  #cursor(): Cursor {
    this.position.fedUpTo(this.#source.offsets);
    return this.position;
  }
}

function reasonOf(failure: HttpError | undefined): CutOffReason | undefined {
  return failure && (failure.code === 'TOKEN_EXPIRED' ? 'expired' : 'failure');
}
