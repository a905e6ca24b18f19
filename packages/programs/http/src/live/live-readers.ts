/** All readers that follow a key on this node, and the limits that they share. */
import type { Timer } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import type { Caller } from '@ottla/login';
import type { CutOffReason, NodeAccess, PulledBody, TopicAccess } from '../node-access.ts';
import type { Unsent } from './event-buffer.ts';
import type { KeyStart } from './key-position.ts';
import { liveCheckMs, liveReadersPerTokenMax, liveRetryMs, liveTopicsMax, liveUnsentBytesMax } from './limits.ts';
import { LiveReader, type ReaderTerms } from './live-reader.ts';
import { errorOfRefusal, type FeedOwner, TopicFeed } from './topic-feed.ts';

interface Opening {
  readonly caller: Caller;
  readonly topic: string;
  readonly access: TopicAccess;
  readonly terms: ReaderTerms;
  readonly start: KeyStart;
}

const stopping = (): HttpError => new HttpError(503, 'the node is stopping; continue on another one');

export class LiveReaders implements FeedOwner {
  readonly node: NodeAccess;
  readonly jsonOf: FeedOwner['jsonOf'];
  readonly unsent: Unsent = { bytes: 0 };
  /** By the id of the topic. */
  readonly #feeds = new Map<string, TopicFeed>();
  readonly #readers = new Set<LiveReader>();
  readonly #countsByToken = new Map<string, number>();
  /** The reasons of the cut-offs since the last report of metrics. Undefined while no report is scheduled. */
  #cutOffs: CutOffReason[] | undefined;
  /** Runs while there are readers. */
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(node: NodeAccess, jsonOf: FeedOwner['jsonOf']) {
    this.node = node;
    this.jsonOf = jsonOf;
  }

  /** Rejects with an `HttpError` unless this caller can follow the keys of the topic. */
  async accessTo(topic: string, caller: Caller): Promise<TopicAccess> {
    const access = await this.node.topicAccess(topic, [caller], true);
    const [refusal] = access.refusals;
    if (refusal !== undefined) throw errorOfRefusal(refusal);
    if (access.topicId === '')
      throw new HttpError(404, `topic ${topic} does not exist`, { code: 'UNKNOWN_TOPIC_OR_PARTITION' });
    if (!access.hasKeyIndex)
      throw new HttpError(400, `topic ${topic} has no index by key; set its config key.index.enable=true`, {
        code: 'INVALID_CONFIG',
      });
    return access;
  }

  /** The first line of a response. */
  retryHint(): string {
    return `retry: ${liveRetryMs.min + (this.node.platform.randomness.uint32() % (liveRetryMs.max - liveRetryMs.min))}\n`;
  }

  /** Resolves after the first page, so that an invalid position is refused with a status. Rejects with an `HttpError`. */
  async open({ caller, topic, access, terms, start }: Opening): Promise<PulledBody> {
    if (this.#isClosed) throw stopping();
    if ((this.#countsByToken.get(terms.tokenId ?? '') ?? 0) >= liveReadersPerTokenMax)
      throw new HttpError(429, `${liveReadersPerTokenMax} readers use this token on this node; give each page its own`);
    if (this.#feeds.size >= liveTopicsMax && !this.#feeds.has(access.topicId))
      throw new HttpError(503, `keys of ${liveTopicsMax} topics are followed on this node; use another node`);
    const feed = this.#feeds.get(access.topicId) ?? new TopicFeed(this, topic, access);
    const reader = new LiveReader(feed, terms, start);
    this.#feeds.set(access.topicId, feed);
    this.#readers.add(reader);
    this.#countToken(terms, 1);
    this.#checkLater();
    this.#scheduleReport();
    reader.send(this.retryHint());
    await feed.add(reader, caller);
    if (reader.isOpen()) return reader;
    reader.end();
    throw reader.failure ?? new HttpError(503, 'too many events wait for their readers on this node; try again');
  }

  /**
   * If the buffers exceed their limit, cuts off the longest-paused readers. It frees a quarter, so that it need not sort for each event.
   */
  limitUnsent(): void {
    if (this.unsent.bytes <= liveUnsentBytesMax) return;
    const paused = [...this.#readers].filter(({ pausedSinceMs }) => pausedSinceMs !== undefined);
    for (const reader of paused.sort((one, other) => (one.pausedSinceMs ?? 0) - (other.pausedSinceMs ?? 0)))
      if (this.unsent.bytes > liveUnsentBytesMax * 0.75) reader.end('memory');
  }

  readerEnded(reader: LiveReader, cutOff: CutOffReason | undefined): void {
    this.#readers.delete(reader);
    this.#countToken(reader.terms, -1);
    this.#scheduleReport(cutOff);
  }

  feedEnded({ topicId }: TopicFeed): void {
    this.#feeds.delete(topicId);
    this.#scheduleReport();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const feed of this.#feeds.values()) feed.close(stopping());
  }

  #countToken({ tokenId }: ReaderTerms, change: number): void {
    if (tokenId === undefined) return;
    const count = (this.#countsByToken.get(tokenId) ?? 0) + change;
    if (count === 0) this.#countsByToken.delete(tokenId);
    else this.#countsByToken.set(tokenId, count);
  }

  #checkLater(): void {
    const { timers, clock } = this.node.platform;
    this.#timer ??= timers.after(liveCheckMs, () => {
      this.#timer = undefined;
      const nowMs = clock.monotonicMs();
      for (const feed of this.#feeds.values()) feed.check();
      for (const reader of this.#readers) reader.check(nowMs);
      if (this.#readers.size > 0) this.#checkLater();
    });
  }

  #scheduleReport(cutOff?: CutOffReason): void {
    if (this.#cutOffs === undefined)
      this.node.platform.timers.soon(() => {
        this.node.reportLive({ readers: this.#readers.size, topics: this.#feeds.size, cutOffs: this.#cutOffs ?? [] });
        this.#cutOffs = undefined;
      });
    this.#cutOffs ??= [];
    if (cutOff !== undefined) this.#cutOffs.push(cutOff);
  }
}
