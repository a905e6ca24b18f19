/** Creates the parts of a consumer and connects them. */
import {
  asClientError,
  type ByteSize,
  type ClientOptions,
  Connection,
  callSafely,
  clientOptionNames,
  closeTimeoutOf,
  type Duration,
  MetadataView,
  type OttlaClientError,
  platformOf,
  serdeFor,
  serdes,
  Tracing,
  warnOfIgnoredOptions,
  warnOfUnknownOptions,
} from '@ottla/client-core';
import { Conditions } from './conditions.ts';
import { Fetcher } from './fetching/fetcher.ts';
import { OffsetFinder } from './fetching/offset-finder.ts';
import type { StartAt } from './fetching/partition-state.ts';
import { ConsumerGroup } from './groups/consumer-group.ts';
import { consumerOptionNames } from './option-names.ts';
import { type ConsumerOptions, type ConsumerSettings, resolveConsumerOptions } from './options.ts';
import { Assignment } from './ownership/assignment.ts';
import { Delivery } from './ownership/delivery.ts';
import { DeserializerLoads } from './reading/deserializer-loads.ts';
import { RecordSource } from './reading/record-source.ts';
import type { TopicPartition } from './record.ts';
import { RunState } from './run-state.ts';

export interface ConsumerParts<Key, Value> {
  /** A copy of the given options, for the producer of dead letters. */
  readonly options: ClientOptions<Duration>;
  readonly settings: ConsumerSettings;
  readonly connection: Connection;
  readonly metadata: MetadataView;
  readonly offsets: OffsetFinder;
  readonly assignment: Assignment;
  readonly delivery: Delivery;
  readonly conditions: Conditions;
  readonly fetcher: Fetcher;
  readonly source: RecordSource<Key, Value>;
  /** Undefined without a `groupId`. */
  readonly group: ConsumerGroup | undefined;
  /** Undefined without the option `openTelemetry`. */
  readonly tracing: Tracing | undefined;
  readonly runs: RunState;
  /** An ownership has changed: everything that waits checks again. */
  readonly changed: () => void;
  /** The position of an assigned partition was looked up. It is committed at once, because the next member would find another one. */
  readonly lookedUp: (topicPartition: TopicPartition, rule: StartAt) => void;
}

/** Throws an `InvalidOptionError`. */
export function consumerParts<Key, Value>(
  options: ConsumerOptions<Key, Value, Duration, ByteSize>,
): ConsumerParts<Key, Value> {
  const settings = resolveConsumerOptions(options);
  const keys = serdeFor(options.keyDeserializer, options) ?? (serdes.bytes as never);
  const values = serdeFor(options.valueDeserializer, options) ?? (serdes.bytes as never);
  const connection = new Connection(settings, platformOf(options));
  const { compression, crc32c, logger } = connection.platform;
  warnOfUnknownOptions(logger, options, consumerOptionNames);
  if (settings.group === undefined)
    warnOfIgnoredOptions(logger, options, {
      event: consumerOptionNames.event,
      names: [
        'enableAutoCommit',
        'autoCommitIntervalMs',
        'groupInstanceId',
        'assignor',
        'sessionTimeoutMs',
        'maxPollIntervalMs',
      ],
      advice: 'a consumer without a group ignores this option, and commits nothing; set groupId',
    });
  const metadata = new MetadataView(connection, { allowAutoCreate: false, maxAgeMs: settings.metadataMaxAgeMs });
  const offsets = new OffsetFinder(connection, metadata, settings.readCommitted);
  const { checkCrcs, readCommitted, maxDecompressedBatchBytes } = settings;
  const assignment = new Assignment({
    compression,
    crc32c,
    checkCrcs,
    readCommitted,
    maxDecompressedBatchBytes,
  });
  const conditions = new Conditions();
  const lookedUp = (topicPartition: TopicPartition, rule: StartAt): void => {
    assignment.find(topicPartition)?.lookedUp(rule);
    group?.commits.soon();
  };
  const assigned = () => assignment.owners.filter(({ phase }) => phase === 'reading').map(({ state }) => state);
  const arrived = (): void => source.arrived();
  const onMissed = options.onMissed ?? ((gap) => logger.warn('consumer.records.missed', { ...gap }));
  const missed: typeof onMissed = (gap) =>
    callSafely(
      () => onMissed(gap),
      (thrown) => source.fail(asClientError(thrown, 'onMissed')),
    );
  const fetcher = new Fetcher({ connection, metadata, offsets, arrived, assigned, lookedUp, missed }, settings);
  const source: RecordSource<Key, Value> = new RecordSource({
    platform: connection.platform,
    assignment,
    maxPollRecords: settings.maxPollRecords,
    maxPollBytes: () => settings.maxPollBytes,
    keys,
    values,
    loads: new DeserializerLoads(connection.platform, settings, arrived),
    beforeTake: () => group?.membership.check(),
    taken: () => fetcher.wake(),
    freed: (state, bytes) => fetcher.freed(state, bytes),
    waits: (isWaiting) => group?.membership.waits(isWaiting),
  });
  const changed = (): void => {
    fetcher.wake();
    source.arrived();
    conditions.check();
  };
  const failed = (error: OttlaClientError): void => source.fail(error);
  const shared = { connection, assignment, offsets, conditions, settings, changed };
  const tracing = Tracing.of(options, settings.group?.groupId);
  const group =
    settings.group === undefined ? undefined : new ConsumerGroup({ ...shared, failed, tracing }, settings.group);
  // V8 gives each object that begins with a spread a hidden class of its own, which discards the compiled code of `poll`.
  return {
    metadata,
    ...shared,
    delivery: new Delivery(),
    fetcher,
    source,
    group,
    tracing,
    lookedUp,
    runs: new RunState(),
    options: clientOptionsOf(options),
  };
}

/** See `Consumer.close`. */
export function closeParts<Key, Value>(parts: ConsumerParts<Key, Value>, timeout: Duration | undefined): Promise<void> {
  const { source, delivery, group, fetcher, connection, assignment, changed } = parts;
  const { clock, logger } = connection.platform;
  const timeoutMs = closeTimeoutOf(logger, timeout);
  const deadlineMs = clock.monotonicMs() + (timeoutMs ?? Infinity);
  source.close();
  for (const owner of assignment.owners) owner.fillGaps();
  if (parts.settings.group?.enableAutoCommit === true && delivery.uncommittedCount > 0)
    logger.warn('consumer.records.uncommitted', {
      count: delivery.uncommittedCount,
      advice: 'the group gets the last records again; if they are processed, await commit() before close()',
    });
  delivery.end('failed');
  changed();
  const disconnect = (): void => {
    fetcher.close();
    connection.close(deadlineMs - clock.monotonicMs());
    assignment.end(assignment.owners);
    changed();
  };
  if (group === undefined) disconnect();
  return group?.close(timeoutMs).finally(disconnect) ?? Promise.resolve();
}

function clientOptionsOf(options: ClientOptions<Duration>): ClientOptions<Duration> {
  const names = Object.keys(clientOptionNames.names) as (keyof ClientOptions)[];
  return Object.fromEntries(names.map((name) => [name, options[name]]));
}
