/** The consumer's options. */
import {
  type ByteSize,
  type ClientOptions,
  type ClientSettings,
  type Deserializer,
  type Duration,
  durationOption,
  flagOption,
  InvalidOptionError,
  integerOption,
  objectOption,
  resolveClientOptions,
  shown,
  sizeOption,
  textArgument,
  wordArgument,
} from '@ottla/client-core';
import { DECOMPRESSION_LIMITS } from '@ottla/record-batch';
import { fetchBytesMax, maxPollIntervalMsDefault, reconnectTimeoutMs } from './limits.ts';
import type { MissedOffsets } from './record.ts';

export interface ConsumerOptions<Key, Value, Time extends Duration = number, Size extends ByteSize = number>
  extends ClientOptions<Time> {
  /** Converts keys from bytes. Default: returns the bytes unchanged. */
  readonly keyDeserializer?: Deserializer<Key>;
  /** Converts values from bytes. Default: returns the bytes unchanged. */
  readonly valueDeserializer?: Deserializer<Value>;
  /**
   * Where to start if there is no position, or if the log no longer contains it. `latest` skips all stored records, except in
   * partitions that are added while a group is reading the topic. With `none`, the consumer fails instead. Default: `earliest`.
   */
  readonly autoOffsetReset?: 'earliest' | 'latest' | 'none';
  /** Called when `autoOffsetReset` skips records that were deleted before they were read. If it throws, the poll rejects. Default: a warning. */
  readonly onMissed?: (missed: MissedOffsets) => void;
  /**
   * The rack or zone of this consumer. It then reads from an in-sync replica with the same `broker.rack`, if
   * `replica.selector.class` is set on the brokers. Default: it reads from the leaders.
   */
  readonly rack?: string;
  /** A node responds to a fetch once this many bytes are available, or after `fetchMaxWaitMs`. Default: 1. */
  readonly fetchMinBytes?: Size;
  /** The maximum time that a node waits for `fetchMinBytes` before it responds. Default: 500. */
  readonly fetchMaxWaitMs?: Time;
  /** The maximum size of a response in bytes. Default: 33 554 432. */
  readonly fetchMaxBytes?: Size;
  /**
   * The maximum size for one partition in a response, in bytes. It also limits how much of a partition is buffered.
   * Default: 1 048 576.
   */
  readonly maxPartitionFetchBytes?: Size;
  /** The maximum number of records that `poll` returns. Default: 500. */
  readonly maxPollRecords?: number;
  /**
   * `poll` stops decompressing batches once it has this many decompressed bytes. The other limits count compressed
   * bytes, which can be a thousand times smaller. Default: no limit.
   */
  readonly maxPollBytes?: Size;
  /**
   * The maximum size of buffered records over all partitions that are not paused, in bytes. The unfinished records of a run take up to
   * half as much again. Default: 67 108 864.
   */
  readonly prefetchBytes?: Size;
  /** `read_uncommitted` also returns the records of open and aborted transactions. Default: `read_committed`. */
  readonly isolationLevel?: 'read_uncommitted' | 'read_committed';
  /**
   * The maximum decompressed size of a batch in bytes. A larger one causes a `CorruptBatchError` that reports the
   * required size. Default: 134 217 728.
   */
  readonly maxDecompressedBatchBytes?: Size;
  /** Whether the checksum of each batch is verified. Default: true. */
  readonly checkCrcs?: boolean;
  /** The consumer group. Required for `subscribe` and `commit`. */
  readonly groupId?: string;
  /**
   * The name of a static member, unique in its group. The member keeps its partitions if it is closed and restarted
   * within the session timeout.
   */
  readonly groupInstanceId?: string;
  /**
   * How the coordinator assigns partitions. If members disagree, the most common choice applies. `uniform` balances the
   * partitions and moves few of them. `range` gives each member a range of each topic. `copartitioned` keeps partitions
   * with the same number together, and also moves few. Default: `uniform`.
   */
  readonly assignor?: 'uniform' | 'range' | 'copartitioned';
  /**
   * The member loses its partitions if the coordinator receives nothing from it for this long. It is limited by the
   * nodes' `group.consumer.session.timeout.ms` setting. Default: 45 000, but a member without a `groupInstanceId` loses
   * them 5 s after its connection has closed, as when its process is killed, unless it reconnects.
   */
  readonly sessionTimeoutMs?: Time;
  /**
   * The member loses its partitions if the application neither finishes a record nor polls for this long. After two
   * thirds of this time, a `consumer.handler.slow` warning is logged. Default: 300 000.
   */
  readonly maxPollIntervalMs?: Time;
  /**
   * Whether finished records are committed in the background, and before a partition moves. Records are finished when the next
   * ones are requested, or when their handler in `run` is done. Default: true.
   */
  readonly enableAutoCommit?: boolean;
  /** The interval between automatic commits. Default: 5 000. */
  readonly autoCommitIntervalMs?: Time;
}

/** The options of a group member with their effective values. */
export interface GroupSettings {
  readonly groupId: string;
  /** Empty for a dynamic member. */
  readonly groupInstanceId: string;
  readonly assignor: string | undefined;
  readonly sessionTimeoutMs: number;
  /** Undefined if a broken connection leaves the member its whole session. */
  readonly reconnectTimeoutMs?: number | undefined;
  readonly maxPollIntervalMs: number;
  readonly enableAutoCommit: boolean;
  readonly autoCommitIntervalMs: number;
}

/** All options with their effective values. */
export interface ConsumerSettings extends ClientSettings {
  readonly autoOffsetReset: 'earliest' | 'latest' | 'none';
  /** Empty: none. */
  readonly rack: string;
  readonly fetchMinBytes: number;
  readonly fetchMaxWaitMs: number;
  readonly fetchMaxBytes: number;
  readonly maxPartitionFetchBytes: number;
  readonly maxPollRecords: number;
  readonly maxPollBytes: number;
  readonly prefetchBytes: number;
  readonly maxDecompressedBatchBytes: number;
  readonly readCommitted: boolean;
  readonly checkCrcs: boolean;
  /** Undefined without a `groupId`. */
  readonly group: GroupSettings | undefined;
}

/** Sets the defaults and checks all options. Throws an `InvalidOptionError`. */
export function resolveConsumerOptions(
  options: ConsumerOptions<unknown, unknown, Duration, ByteSize>,
): ConsumerSettings {
  const client = resolveClientOptions(options);
  objectOption('keyDeserializer', options.keyDeserializer, ['deserialize']);
  objectOption('valueDeserializer', options.valueDeserializer, ['deserialize']);
  if (options.onMissed !== undefined && typeof options.onMissed !== 'function')
    throw new InvalidOptionError(`onMissed is ${shown(options.onMissed)}; it must be a function`);
  const reset = options.autoOffsetReset ?? 'earliest';
  const isolation = options.isolationLevel ?? 'read_committed';
  wordArgument('isolationLevel', isolation, ['read_uncommitted', 'read_committed']);
  return {
    autoOffsetReset: wordArgument('autoOffsetReset', reset, ['earliest', 'latest', 'none']),
    ...client,
    fetchMinBytes: sizeOption('fetchMinBytes', options.fetchMinBytes ?? 1, 0),
    fetchMaxWaitMs: durationOption('fetchMaxWaitMs', options.fetchMaxWaitMs ?? 500, 0),
    ...resolveByteLimits(options, byteLimitsDefault),
    maxPollRecords: integerOption('maxPollRecords', options.maxPollRecords ?? 500, 1),
    maxDecompressedBatchBytes: sizeOption(
      'maxDecompressedBatchBytes',
      options.maxDecompressedBatchBytes ?? DECOMPRESSION_LIMITS.outputBytesMax,
      1,
    ),
    rack: options.rack === undefined ? '' : textArgument('rack', options.rack),
    readCommitted: isolation === 'read_committed',
    checkCrcs: flagOption('checkCrcs', options.checkCrcs ?? true),
    group: options.groupId === undefined ? undefined : groupSettings(options.groupId, options),
  };
}

function groupSettings(groupId: string, options: ConsumerOptions<unknown, unknown, Duration, ByteSize>): GroupSettings {
  const { groupInstanceId, assignor } = options;
  return {
    groupId: textArgument('groupId', groupId),
    groupInstanceId: groupInstanceId === undefined ? '' : textArgument('groupInstanceId', groupInstanceId),
    assignor:
      assignor === undefined ? undefined : wordArgument('assignor', assignor, ['uniform', 'range', 'copartitioned']),
    sessionTimeoutMs: durationOption('sessionTimeoutMs', options.sessionTimeoutMs ?? 45_000, 1),
    reconnectTimeoutMs: (options.sessionTimeoutMs ?? groupInstanceId) === undefined ? reconnectTimeoutMs : undefined,
    maxPollIntervalMs: durationOption('maxPollIntervalMs', options.maxPollIntervalMs ?? maxPollIntervalMsDefault, 1),
    enableAutoCommit: flagOption('enableAutoCommit', options.enableAutoCommit ?? true),
    autoCommitIntervalMs: durationOption('autoCommitIntervalMs', options.autoCommitIntervalMs ?? 5_000, 1),
  };
}

/** The options that `setByteLimits` can change. */
export type ByteLimits<Size extends ByteSize = number> = Record<
  'maxPollBytes' | 'prefetchBytes' | 'fetchMaxBytes' | 'maxPartitionFetchBytes',
  Size
>;

export const byteLimitsDefault: ByteLimits = {
  maxPollBytes: Infinity,
  prefetchBytes: 67_108_864,
  fetchMaxBytes: 33_554_432,
  maxPartitionFetchBytes: 1_048_576,
};

/** Throws an `InvalidOptionError`. */
export function resolveByteLimits(given: Partial<ByteLimits<ByteSize>>, defaults: ByteLimits): ByteLimits {
  const checked = (name: keyof ByteLimits, most?: number): number =>
    sizeOption(name, given[name] ?? defaults[name], 1, most);
  return {
    maxPollBytes: (given.maxPollBytes ?? defaults.maxPollBytes) === Infinity ? Infinity : checked('maxPollBytes'),
    prefetchBytes: checked('prefetchBytes'),
    fetchMaxBytes: checked('fetchMaxBytes', fetchBytesMax),
    maxPartitionFetchBytes: checked('maxPartitionFetchBytes', fetchBytesMax),
  };
}
