/** The producer's options. */
import { CodecId } from '@ottla/base';
import {
  type ByteSize,
  type ClientOptions,
  type ClientSettings,
  type Duration,
  durationOption,
  flagOption,
  InvalidOptionError,
  integerOption,
  objectOption,
  resolveClientOptions,
  resolveWriteLimits,
  type Serializer,
  shown,
  sizeOption,
  textArgument,
  wordArgument,
} from '@ottla/client-core';
import { inFlightDefault } from './limits.ts';
import type { Partitioner } from './partitioner.ts';

/** The compression codec for record batches. */
export type CompressionType = keyof typeof CodecId;

export interface ProducerOptions<Key, Value, Time extends Duration = number, Size extends ByteSize = number>
  extends ClientOptions<Time> {
  /** Converts keys to bytes. Default: strings are encoded as UTF-8, and bytes are sent unchanged. */
  readonly keySerializer?: Serializer<Key>;
  /** Converts values to bytes. Default: strings are encoded as UTF-8, and bytes are sent unchanged. */
  readonly valueSerializer?: Serializer<Value>;
  /**
   * Chooses the partition of each record. By default, as in Kafka's Java client, records with a key are partitioned by
   * its hash. Records without a key go to each partition in turn, at most 64 KiB at a time.
   */
  readonly partitioner?: Partitioner;
  /**
   * When a record counts as sent. `all` (or -1): all in-sync replicas have stored it durably. 1: the leader has. 0: no
   * acknowledgement. Default: `all`.
   */
  readonly acks?: 'all' | -1 | 0 | 1;
  /**
   * The maximum size of a batch before compression, in bytes. A batch that exceeds its topic's size limit is split.
   * Default: 1 040 000, so that a request with a full batch stays within 1 MiB.
   */
  readonly batchSize?: Size;
  /**
   * How long an incomplete batch waits for more records. Default: 0, which combines the records of one turn of the
   * event loop, or divides them into several requests if they are many.
   */
  readonly lingerMs?: Time;
  /**
   * The maximum total size of the records that are buffered or in flight, in bytes or as text such as '64MB'. Default:
   * 33 554 432.
   */
  readonly bufferMemory?: Time | Size;
  /**
   * How long `send` waits for buffer space and metadata, and how long a transaction waits for its coordinator. Default:
   * 60 000.
   */
  readonly maxBlockMs?: Time;
  /** The maximum number of retries. Prefer `deliveryTimeoutMs` to limit retries. Default: 2 147 483 647. */
  readonly retries?: number;
  /** The maximum time from calling `send` until the record succeeds or fails. Default: 120 000. */
  readonly deliveryTimeoutMs?: Time;
  /**
   * The maximum number of requests in flight to one node. With idempotence, at most five of them have a batch of the same
   * partition. Default: 5, and up to 32 while large requests get quick responses.
   */
  readonly maxInFlightRequestsPerConnection?: number;
  /** The maximum size of a request and of a record, in bytes or as text such as '6MB'. Default: 1 048 576. */
  readonly maxRequestSize?: Time | Size;
  /** Whether the broker detects duplicate batches and keeps their order. Default: true. */
  readonly enableIdempotence?: boolean;
  /** How batches are compressed: `none`, `gzip`, `snappy`, `lz4` or `zstd`. Default: `none`. */
  readonly compressionType?: CompressionType;
  /**
   * Whether to create missing topics, if the cluster allows it. Each new topic is logged as `producer.topic.created`,
   * in case its name is a typo. Default: true.
   */
  readonly allowAutoTopicCreation?: boolean;
  /**
   * Makes the producer transactional, so that it can send only inside transactions. Keep the same id across restarts,
   * and use it for one producer at a time. A new producer with the same id aborts any open transaction and fences the
   * previous producer. Default: none.
   */
  readonly transactionalId?: string;
  /** The coordinator aborts a transaction this long after its first write. At most `transaction.max.timeout.ms`. Default: 60 000. */
  readonly transactionTimeoutMs?: Time;
  /**
   * If true, a commit resolves once the outcome has reached all of the transaction's partitions, so the next read sees
   * it. If false, it resolves slightly earlier, as soon as the outcome is stored. A transaction that appends to a keyed
   * topic always waits. Default: true.
   */
  readonly awaitVisibility?: boolean;
}

/** All options with their effective values. */
export interface ProducerSettings extends ClientSettings {
  readonly acks: -1 | 0 | 1;
  readonly batchSize: number;
  readonly lingerMs: number;
  readonly bufferMemory: number;
  readonly maxBlockMs: number;
  readonly retries: number;
  readonly deliveryTimeoutMs: number;
  /** The range of `InFlightLimit`. Both are the value of `maxInFlightRequestsPerConnection`, if that is set. */
  readonly minInFlight: number;
  readonly maxInFlight: number;
  readonly maxRequestSize: number;
  readonly idempotent: boolean;
  readonly codec: CodecId;
  readonly allowAutoTopicCreation: boolean;
  readonly transactionalId: string | undefined;
  readonly transactionTimeoutMs: number;
  readonly awaitVisibility: boolean;
}

/** Sets the defaults and checks all options. Throws an `InvalidOptionError`. */
export function resolveProducerOptions(options: ProducerOptions<never, never, Duration, ByteSize>): ProducerSettings {
  const client = resolveClientOptions(options);
  objectOption('keySerializer', options.keySerializer, ['serialize']);
  objectOption('valueSerializer', options.valueSerializer, ['serialize']);
  objectOption('partitioner', options.partitioner, ['partition']);
  const acks = acksOf(options.acks ?? 'all');
  const codecs = Object.keys(CodecId) as CompressionType[];
  const codec = CodecId[wordArgument('compressionType', options.compressionType ?? 'none', codecs)];
  const transactionalId = options.transactionalId ?? undefined;
  const inFlight = options.maxInFlightRequestsPerConnection;
  const settings: ProducerSettings = {
    acks,
    ...client,
    ...resolveWriteLimits(options),
    codec,
    batchSize: sizeOption('batchSize', options.batchSize ?? 1_040_000, 1),
    lingerMs: durationOption('lingerMs', options.lingerMs ?? 0, 0),
    maxBlockMs: durationOption('maxBlockMs', options.maxBlockMs ?? 60_000, 0),
    retries: integerOption('retries', options.retries ?? 2_147_483_647, 0),
    deliveryTimeoutMs: durationOption('deliveryTimeoutMs', options.deliveryTimeoutMs ?? 120_000, 1),
    minInFlight: integerOption('maxInFlightRequestsPerConnection', inFlight ?? inFlightDefault.min, 1),
    maxInFlight: inFlight ?? inFlightDefault.max,
    idempotent: flagOption('enableIdempotence', options.enableIdempotence ?? acks === -1),
    allowAutoTopicCreation: flagOption('allowAutoTopicCreation', options.allowAutoTopicCreation ?? true),
    transactionalId: transactionalId === undefined ? undefined : textArgument('transactionalId', transactionalId),
    transactionTimeoutMs: durationOption('transactionTimeoutMs', options.transactionTimeoutMs ?? 60_000, 1),
    awaitVisibility: flagOption('awaitVisibility', options.awaitVisibility ?? true),
  };
  checkIdempotence(settings);
  return settings;
}

function acksOf(acks: unknown): -1 | 0 | 1 {
  if (acks === 'all' || acks === -1) return -1;
  if (acks === 0 || acks === 1) return acks;
  throw new InvalidOptionError(`acks is ${shown(acks)}; it must be 'all', -1, 1 or 0`);
}

function checkIdempotence({ idempotent, acks, retries, transactionalId }: ProducerSettings): void {
  if (!idempotent && transactionalId !== undefined)
    throw new InvalidOptionError(
      "transactionalId needs acks 'all' and enableIdempotence; leave both at their defaults",
    );
  if (!idempotent) return;
  if (acks !== -1)
    throw new InvalidOptionError(`acks is ${acks}; enableIdempotence needs acks 'all', or switch it off`);
  if (retries === 0) throw new InvalidOptionError('retries is 0; enableIdempotence needs at least 1, or switch it off');
}
