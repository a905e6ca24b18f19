/** For sinks whose tables `ottla connect rebuild` can fill again, and whose topics may be replaced. */
import type { PartitionOffset, SinkRecord } from './record.ts';

/** Where a copy of a table begins in its topic. */
export type CopyStart = {
  readonly topic: string;
  /** The incarnation of the topic to which the offsets belong. */
  readonly lifeId: string;
  /** By partition. */
  readonly offsets: readonly number[];
};

export interface Rebuild {
  /** Letters and digits. After a crash, the call is repeated with the same id. */
  readonly id: string;
  readonly topic: string;
  /** For each partition, where the sink must continue. */
  readonly offsets: readonly PartitionOffset[];
  /** The records of a topic of the sink, from these offsets or from its start. Those that cannot be converted are left out. */
  records(topic: string, from?: readonly PartitionOffset[]): AsyncIterable<SinkRecord>;
}

/** An offset that a sink has stored for a topic which was deleted or replaced since. */
export interface EarlierOffset extends PartitionOffset {
  /** The result of `topicIdOf` at that time. */
  readonly lifeId: string;
}
