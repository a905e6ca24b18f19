/** Tells a user on standard error why a member of a consumer group receives no records, or commits none. */
import { type LogFields, type Logger, ThrottledRepeater } from '@ottla/base';

/** Events of the consumer, as sentences about the group. */
const sentences: ReadonlyMap<string, string> = new Map([
  ['consumer.group.fenced', 'has revoked the partitions of this member'],
  ['consumer.group.unreachable', 'cannot be reached'],
  ['consumer.commit.failed', 'has not committed the last offsets'],
  ['consumer.positions.failed', 'has not returned its committed offsets, trying again'],
]);

/** Milliseconds after which a member that has not joined is reported. The first member of a group may take some time. */
const noticeAfterMs = 5_000;

/** Milliseconds between two reports of the same problem; the last value repeats. */
const noticeEveryMs: readonly number[] = [5_000, 10_000, 30_000];

export class GroupNotices {
  /** The logger of the consumer. */
  readonly logger: Logger;
  readonly #group: string;
  readonly #notify: (sentence: string) => void;
  readonly #nowMs: () => number;
  readonly #joining = new ThrottledRepeater(noticeEveryMs);
  #reason: string | undefined;
  /** When the member was in the group for the last time, or when the command began. */
  #joinedAtMs: number;

  constructor(group: string, notify: (sentence: string) => void, nowMs: () => number = () => performance.now()) {
    this.#group = group;
    this.#notify = notify;
    this.#nowMs = nowMs;
    this.#joinedAtMs = nowMs();
    const warn = (event: string, fields: LogFields = {}): void => {
      const sentence = sentences.get(event);
      if (sentence !== undefined) notify(`group ${group} ${sentence}: ${String(fields['reason'])}`);
    };
    const debug = (event: string, fields: LogFields = {}): void => {
      if (event === 'consumer.group.disconnected') this.#reason = String(fields['reason']);
    };
    this.logger = { debug, info: warn, warn, error: warn, child: () => this.logger };
  }

  /** Reports that the member has not joined yet. `generation` is 0 until then. */
  check(generation: number): void {
    const nowMs = this.#nowMs();
    if (generation > 0) {
      this.#reason = undefined;
      this.#joinedAtMs = nowMs;
    }
    if (this.#reason === undefined || nowMs - this.#joinedAtMs < noticeAfterMs) return;
    if (this.#joining.happened(nowMs) !== undefined)
      this.#notify(`group ${this.#group} cannot be joined, trying again: ${this.#reason}`);
  }
}
