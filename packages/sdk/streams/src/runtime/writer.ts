/**
 * Writes what tasks have produced. A commit writes outputs, changelogs and offsets in one transaction, and only then the store partitions, together
 * with their checkpoints. So a store partition never has aborted changes (S1), and a crash in between leaves it behind its changelog.
 */
import type { Consumer } from '@ottla/consumer';
import { binarySerializer, Producer, type SentRange, type Transaction } from '@ottla/producer';
import type { RecordData } from '../encoding/ids.ts';
import type { OutputRecord } from '../task/records.ts';
import type { Task } from '../task/task.ts';
import type { AssignedTask } from './assigned-task.ts';
import { advance, offsetOf } from './follower.ts';
import type { LocalState } from './local-state.ts';
import type { InstanceParts } from './parts.ts';
import type { Layout } from './topics.ts';

export class Writer {
  readonly #parts: InstanceParts;
  readonly #consumer: Consumer;
  readonly #producer: Producer;
  readonly #isTransactional: boolean;
  #transaction: Transaction | undefined;
  #sending: Promise<unknown>[] = [];

  constructor(parts: InstanceParts, consumer: Consumer) {
    const { client, guarantee, applicationId, compressionType, maxRequestSize, transactionTimeoutMs } = parts.settings;
    this.#parts = parts;
    this.#consumer = consumer;
    this.#isTransactional = guarantee === 'exactlyOnce';
    const transactionalId = `${applicationId}-${parts.storage.instanceId}`;
    this.#producer = new Producer<RecordData, RecordData>({
      ...{ ...client, compressionType, maxRequestSize },
      keySerializer: binarySerializer,
      valueSerializer: binarySerializer,
      // A commit flushes, so batches can wait for it.
      lingerMs: parts.settings.commitIntervalMs,
      ...(this.#isTransactional ? { transactionalId, transactionTimeoutMs, awaitVisibility: false } : {}),
    });
  }

  /** Aborts the open transaction of an earlier run. */
  async open(): Promise<void> {
    if (this.#isTransactional) await this.#producer.initTransactions();
  }

  /** Hands the outputs of the tasks to the producer. Failures are reported by `commit`. */
  async send(tasks: readonly Task[]): Promise<void> {
    for (const task of tasks) {
      const { outputs } = task;
      if (outputs.length === 0) continue;
      task.outputs = [];
      this.#parts.counts.written += outputs.length;
      await this.#begin();
      // The commit reports a failure.
      this.#send(outputs).catch(() => undefined);
    }
  }

  /** The tasks must have no calls, and must not run until this resolves. After a failure, they cannot be used. */
  async commit(running: readonly AssignedTask[], state: LocalState, layout: Layout): Promise<void> {
    const { storage, platform, counts, settings, setup } = this.#parts;
    const tasks = running.flatMap(({ task }) => task ?? []);
    const stores = tasks.flatMap(({ stores: own, partition }) =>
      [...own].map(([spec, store]) => ({ spec, store, partition })),
    );
    const changed = stores
      .map(({ spec, store, partition }) => ({
        changelog: state.changelogOf(spec, partition, layout),
        changes: store.takeChanges(),
      }))
      .filter(({ changes }) => changes.length > 0);
    await this.send(tasks);
    await this.#begin();
    const logging = changed.map(({ changelog: { topic, partition }, changes }) =>
      this.#send(changes.map(([key, value = null]) => ({ topic, partition, key, value }))),
    );
    // Offsets that have not moved are included too. They make the commit fail if the task belongs to another member now.
    await this.#end(running.flatMap((assigned) => assigned.positions()));
    setup.tracing?.committed();
    const ranges = await Promise.all(logging);
    const wallMs = platform.clock.wallMs();
    if (changed.length > 0)
      storage.transaction(() => {
        for (const [index, { changelog, changes }] of changed.entries())
          advance(changelog, changes, Math.max(offsetOf(changelog), ...endsOf(ranges[index] ?? [])), wallMs);
      });
    for (const { store } of stores) store.trim(settings.cacheBytes / stores.length);
    for (const assigned of running) assigned.committed();
    for (const task of tasks) task.committed();
    counts.commits += 1;
  }

  /** Aborts an open transaction. */
  close(timeoutMs: number): Promise<void> {
    return this.#producer.close(timeoutMs);
  }

  async #begin(): Promise<void> {
    if (this.#isTransactional) this.#transaction ??= await this.#producer.beginTransaction();
  }

  #send(records: readonly OutputRecord[]): Promise<SentRange[]> {
    const sent = this.#producer.sendMany(records);
    sent.catch(() => undefined);
    this.#sending.push(sent);
    return sent;
  }

  async #end(offsets: ReturnType<AssignedTask['positions']>): Promise<void> {
    const [transaction, sending] = [this.#transaction, this.#sending];
    this.#transaction = undefined;
    this.#sending = [];
    if (transaction === undefined) {
      await Promise.all([this.#producer.flush(), ...sending]);
      await this.#consumer.commit(offsets);
      return;
    }
    transaction.sendOffsets(this.#consumer, offsets).catch(() => undefined);
    await transaction.commit();
  }
}

/** A batch that was repeated may have no offset. The checkpoint then stays lower, which only makes a restore longer. */
function endsOf(ranges: readonly SentRange[]): number[] {
  return ranges.map(({ baseOffset, recordCount }) => (baseOffset < 0 ? 0 : baseOffset + recordCount));
}
