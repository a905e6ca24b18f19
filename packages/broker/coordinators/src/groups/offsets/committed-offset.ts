import type { TopicId } from '@ottla/base';

/** The last committed offset of a partition. */
export interface CommittedOffset {
  /** The next offset to read. */
  readonly offset: number;
  /** The leader epoch of the last consumed record; -1 if unknown. */
  readonly leaderEpoch: number;
  /** Text of the client. */
  readonly metadata: string;
  readonly committedMs: number;
  /** An expiry that the client has set itself; -1 if there is none. */
  readonly expiresMs: number;
  /** A topic that was created again under the same name has another id. */
  readonly topicId: TopicId;
}

/** The leader epoch of an offset that a link has copied, and no client has committed. Clients get -1 for it. */
export const mirroredEpoch = -0x8000_0000;
