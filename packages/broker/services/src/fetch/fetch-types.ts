import type { BrokerId, BufferRef, ErrorCode, FileRange } from '@ottla/base';
import type { RangeRequest } from '@ottla/log';
import type { TopicReference } from '@ottla/metadata-core';
import type { CurrentLeader, IsolationLevel, TopicTraffic } from '@ottla/partitions';

/** A read from several partitions that may wait for data. */
export interface FetchRequest {
  readonly maxWaitMs: number;
  /** The response is sent when this many bytes are available, or when a partition has more than fits. */
  readonly minBytes: number;
  /** The maximum size of the response. Only its first batch may be larger. */
  readonly bytesMax: number;
  readonly isolation: IsolationLevel;
  /** The rack of the client, which may then read from followers there (KIP-392). Default: it reads only from leaders. */
  readonly rack?: string;
  /** In the order in which they are read. */
  readonly partitions: readonly FetchPartition[];
  /**
   * Whether this fetch may use the reserve of the response memory. It may if its client holds no response memory.
   * Default: true.
   */
  readonly mayUseReserve?: boolean;
  /** Whether partitions without records in this response come first in the next request. Default: false. */
  readonly takesTurns?: boolean;
  /** Set if the listener can send ranges of files with `sendfile`. It must then release the `bufferRefs` of the reply. */
  readonly rangeReader?: RangeRequest['reader'];
  /** Whether the client supports zstd. If not, topics that are stored with zstd are refused. Default: true. */
  readonly knowsZstd?: boolean;
  /**
   * Called once before the batches are returned, with their size. If it returns false, the batches are dropped and the
   * reply has `isWithheld`.
   */
  readonly mayGive?: (bytes: number) => boolean;
}

/** The minimum and the maximum size of a response. */
export type FetchBounds = Pick<FetchRequest, 'minBytes' | 'bytesMax'>;

/** The bounds of a fetch that may return at most `bytesMost`. It must not wait for more than that. */
export function boundsWithin(bytesMost: number, { minBytes, bytesMax }: FetchBounds): FetchBounds {
  return { minBytes: minBytes > bytesMost ? 1 : minBytes, bytesMax: Math.min(bytesMax, bytesMost) };
}

/** The offset and the maximum size for one partition. */
export interface FetchPartition {
  readonly topic: TopicReference;
  readonly partition: number;
  readonly fetchOffset: number;
  readonly bytesMax: number;
  /** The leader epoch that the reader knows, or -1. */
  readonly currentLeaderEpoch: number;
  /** The leader epoch of the last record that the reader has, or -1. */
  readonly lastFetchedEpoch: number;
}

export interface FetchResult {
  readonly error: ErrorCode;
  /** -1 if unknown. */
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  /** Complete batches. The bytes must not be changed. */
  readonly chunks: readonly Uint8Array[];
  /** The batches as a range of their file, instead of chunks. */
  readonly range: FileRange | undefined;
  /** The pooled memory of the chunks, if any. */
  readonly bufferRefs: readonly BufferRef[];
  readonly bytes: number;
  /** The number of offsets from the requested one to the end of the chunks. */
  readonly messages: number;
  /** Whether the partition has readable records after the chunks. */
  readonly hasMore: boolean;
  /** The traffic counters of the topic, if the partition exists. */
  readonly traffic: TopicTraffic | undefined;
  /** Only for `readCommitted`. */
  readonly abortedTransactions: readonly FetchedAbort[] | undefined;
  readonly currentLeader: CurrentLeader | undefined;
  /** Set if the reader's log has diverged: the last position on which both logs agree. */
  readonly divergingEpoch: DivergingEpoch | undefined;
  /** Set if the client should read from this follower. Then there are no records. */
  readonly preferredReplica?: BrokerId;
}

export interface FetchedAbort {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** The end of the last leader epoch that the reader's log and this log have in common. */
export interface DivergingEpoch {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The reply to a fetch. The results have the order of the request. */
export interface FetchReply {
  /** Batches were found, but the client may not receive them: the reply is empty, without results. */
  readonly isWithheld: boolean;
  /**
   * The fetch should have waited, but too many requests are already waiting. The reader should pause before its next
   * request.
   */
  readonly hadNoRoom?: boolean;
  readonly results: readonly FetchResult[];
  readonly bytes: number;
  /** Response memory of the chunks. The listener returns it when the bytes are sent or dropped. */
  readonly heldBytes: number;
  /**
   * The pooled memory of all chunks. The listener releases it when the bytes are sent or dropped, or leaves it to the
   * garbage collector.
   */
  readonly bufferRefs: readonly BufferRef[];
}
