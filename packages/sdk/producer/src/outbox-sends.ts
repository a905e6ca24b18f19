/** Sends with the option `db`, whose records go to the outbox of the client. */
import { type AbortOptions, hasDatabase, InvalidOptionError, outboxOf, outboxQueueKey } from '@ottla/client-core';
import type { ProducerSettings } from './options.ts';
import { copyRecordBytes, type PreparedRecord } from './prepare.ts';
import type { RecordMetadata, SentMany } from './record.ts';
import { bytesOfData } from './text.ts';

/** The options of `send` and `sendMany`. */
export interface SendOptions extends AbortOptions {
  /**
   * An open transaction of `pg` or a library such as Drizzle. The records are sent only if it commits. Requires
   * `client.outbox`.
   */
  readonly db?: object | undefined;
}

export class OutboxSends {
  readonly #settings: ProducerSettings;
  readonly #hasPartitioner: boolean;

  constructor(settings: ProducerSettings, hasPartitioner: boolean) {
    this.#settings = settings;
    this.#hasPartitioner = hasPartitioner;
  }

  takes(options: SendOptions | undefined): options is SendOptions {
    return hasDatabase(options, this.#settings.shared);
  }

  async send(prepared: PreparedRecord, options: SendOptions): Promise<RecordMetadata> {
    await this.sendMany([prepared], options);
    const { topic, partition = -1, record } = prepared;
    return { topic, partition, offset: -1, timestamp: record.timestampMs };
  }

  async sendMany(
    records: readonly PreparedRecord[],
    options: SendOptions & { readonly [outboxQueueKey]?: object },
  ): Promise<SentMany> {
    const { transactionalId, allowAutoTopicCreation, shared } = this.#settings;
    if (transactionalId !== undefined)
      throw new InvalidOptionError(
        'a record belongs either to db or to a transaction of Ottla; use a producer without transactionalId',
      );
    if (this.#hasPartitioner && records.some(({ partition }) => partition === undefined))
      throw new InvalidOptionError(
        'the relay of the outbox cannot call your partitioner; give each record with db its partition',
      );
    // The signal may have been aborted while a serializer loaded its schema.
    options.signal?.throwIfAborted();
    records.forEach(copyRecordBytes);
    const rows = records.map(({ topic, partition, record }) => ({
      topic,
      partition,
      record: { ...record, key: bytesOfData(record.key), value: bytesOfData(record.value) },
    }));
    const queue = options[outboxQueueKey];
    await outboxOf(shared).insert(options.db, rows, queue ? { queue } : { createsTopic: allowAutoTopicCreation });
    return { stored: [], error: undefined };
  }
}
