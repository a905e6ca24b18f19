import { parseJobId, partitionOfKey, type Timer } from '@ottla/base';
import {
  abortable,
  type ClientOptions,
  type ClientPlatform,
  ClosedError,
  type Duration,
  detach,
  InvalidOptionError,
  isDatabaseHandle,
  OttlaClientError,
  RequestFailedError,
  resolveClientOptions,
  transactionalWriterOf,
  within,
} from '@ottla/client-core';
import { Producer } from '@ottla/producer';
import { partitionCountAgeMsMax, stalledAddMs } from '../limits.ts';
import { samePartitionCheck } from '../options/call-checks.ts';
import { type AddManyOptions, dueMsOf, type NewJob } from '../options/options.ts';
import {
  type AnyTopic,
  encodeJob,
  type JobRecord,
  keepJob,
  loadSerializers,
  mapJobs,
  needsLoad,
} from '../records/job-codec.ts';
import { headersOf, looksLikeJobId, needsJobOptions } from '../records/job-headers.ts';
import type { OptionSupport, SetUp } from '../setup/set-up.ts';

interface SenderParts {
  readonly client: ClientOptions<Duration>;
  readonly platform: ClientPlatform;
  readonly topic: AnyTopic;
  readonly setUp: SetUp;
  readonly timeoutMs: number;
}

interface Prepared {
  /** The time for which the topic keeps a job. */
  readonly retentionMs: number;
  /** Known once a job has had options. A failure concerns only such jobs. */
  readonly support?: PromiseSettledResult<OptionSupport>;
}

/** Turns jobs into records, and sends them once their topic exists. */
export class JobSender {
  readonly #parts: SenderParts;
  readonly #checkPartition: ReturnType<typeof samePartitionCheck>;
  #producer: Producer | undefined;
  /** Each call waits for this promise, and a later one follows the earlier one. That keeps the order of the calls. */
  #prepared: Promise<Prepared> | undefined;
  /** When `support` of `#prepared` was requested; Infinity until it has its result. */
  #partitionsAskedMs = -Infinity;
  /** False until serializers have loaded their schemas. */
  #canSerialize: boolean;
  /** The number of calls without a result. `#stallTimer` runs while it is above 0. */
  #pending = 0;
  #stallTimer: Timer | undefined;
  /** Set by `close`, and called when no call is pending. */
  #drained: (() => void) | undefined;

  constructor(parts: SenderParts) {
    this.#parts = parts;
    this.#checkPartition = samePartitionCheck(parts.platform.logger, parts.topic.name);
    this.#canSerialize = !needsLoad(parts.topic);
  }

  get producer(): Producer {
    const { client, timeoutMs } = this.#parts;
    this.#producer ??= new Producer({
      ...client,
      allowAutoTopicCreation: false,
      maxBlockMs: timeoutMs,
      deliveryTimeoutMs: timeoutMs,
      requestTimeoutMs: Math.min(timeoutMs, resolveClientOptions(client).requestTimeoutMs),
    });
    return this.#producer;
  }

  /** Calls reach `write` in their order, unless their signal is aborted before. */
  send<Result>(
    jobs: readonly NewJob<unknown, unknown>[],
    { signal, transaction }: AddManyOptions,
    write: (records: readonly JobRecord[]) => Promise<Result>,
  ): Promise<Result> {
    if (transaction !== undefined && isDatabaseHandle(transaction))
      throw new InvalidOptionError('transaction is that of a database, so nothing was added; pass it as { db }');
    if (!transaction) return this.#sendUnlessAborted(jobs, signal, write);
    const writer = transactionalWriterOf(transaction);
    return writer.trackJobs<Result>((admit) =>
      this.#sendUnlessAborted(jobs, signal, (records) => admit(() => write(records))),
    );
  }

  #sendUnlessAborted<Result>(
    jobs: readonly NewJob<unknown, unknown>[],
    signal: AbortSignal | undefined,
    write: (records: readonly JobRecord[]) => Promise<Result>,
  ): Promise<Result> {
    if (!signal) return this.#send(jobs, write);
    const writeUnlessAborted: typeof write = (records) => abortable(signal, () => write(records));
    return abortable(signal, () => this.#send(jobs, writeUnlessAborted));
  }

  async #send<Result>(
    jobs: readonly NewJob<unknown, unknown>[],
    write: (records: readonly JobRecord[]) => Promise<Result>,
  ): Promise<Result> {
    const { platform, topic, setUp } = this.#parts;
    setUp.checkOpen();
    const nowMs = platform.clock.wallMs();
    let delayMs = 0;
    const checked = mapJobs(jobs, (job) => {
      const dueMs = dueMsOf(job, nowMs);
      delayMs = Math.max(delayMs, (dueMs ?? nowMs) - nowMs);
      const content = this.#canSerialize ? job : keepJob(topic, job);
      return { content, customId: job.customId, headers: headersOf(job, dueMs) };
    });
    const encode = (): JobRecord[] =>
      mapJobs(checked, ({ content, headers }) => encodeJob(topic, content, headers, nowMs));
    // The caller may change its objects as soon as this call returns.
    const records = this.#canSerialize ? encode() : undefined;
    this.#prepared ??= this.#prepare();
    const hasOptions = jobs.some(needsJobOptions);
    const needsIdPeriods = hasOptions && jobs.some((job) => (job.deduplicateFor ?? job.debounce) !== undefined);
    const needsMaxWait = needsIdPeriods && jobs.some((job) => job.maxWait !== undefined);
    if (hasOptions) this.#prepared = this.#withPartitions(this.#prepared);
    const prepared = this.#prepared;
    this.#pending += 1;
    if (this.#pending === 1) this.#watchForStall();
    let producer: Producer | undefined;
    try {
      const { retentionMs, support } = await prepared;
      if (delayMs > 0) checkDelay(topic.name, delayMs, retentionMs);
      let partitioned = records ?? encode();
      if (hasOptions && support !== undefined) {
        if (support.status === 'rejected') throw support.reason;
        const { partitions, hasIdPeriods, hasMaxWait } = support.value;
        if (needsMaxWait && !hasMaxWait) throw levelTooLow('maxWait needs feature level 14');
        if (needsIdPeriods && !hasIdPeriods) throw levelTooLow('deduplicateFor and debounce need feature level 13');
        partitioned = partitioned.map((record, index) =>
          this.#partitionById(record, checked[index]?.customId, partitions),
        );
      }
      const writing = write(partitioned);
      producer = this.#producer;
      return await writing;
    } catch (error) {
      // The topic may be deleted or changed, so the next call reads it again.
      if (this.#prepared === prepared) this.#prepared = undefined;
      const isReplaced = producer !== undefined && producer !== this.#producer;
      if (this.#producer !== undefined) nameOwnTimeout(error, this.#parts.timeoutMs);
      throw isReplaced && error instanceof ClosedError ? topicDeleted(topic.name) : error;
    } finally {
      this.#pending -= 1;
      if (this.#pending === 0) {
        this.#stallTimer?.cancel();
        this.#drained?.();
      }
    }
  }

  /** Waits up to `timeoutMs` for the pending calls, and rejects the others. */
  async close(timeoutMs: number): Promise<void> {
    const { promise: drained, resolve } = Promise.withResolvers<void>();
    this.#drained = resolve;
    if (this.#pending > 0) await within(this.#parts.platform.timers, timeoutMs, drained, () => undefined);
    // A call that still waits for the set-up must find a closed producer, and not create one.
    await (this.#pending > 0 ? this.producer : this.#producer)?.close(0);
  }

  /** Each partition finds its own duplicates, so jobs with one id must meet there. A key takes precedence, for the order of its jobs. */
  #partitionById(record: JobRecord, customId: string | undefined, partitions: number): JobRecord {
    if (customId === undefined) return record;
    if ((parseJobId(customId)?.partition ?? Infinity) < partitions) throw looksLikeJobId(customId);
    const partition = partitionOfKey(record.key ?? Buffer.from(customId), partitions);
    this.#checkPartition(customId, partition, partitions);
    return record.key === null ? { ...record, partition } : record;
  }

  async #prepare(): Promise<Prepared> {
    this.#partitionsAskedMs = -Infinity;
    const retentionMs = await this.#parts.setUp.forAdding();
    await loadSerializers(this.#parts.topic);
    this.#canSerialize = true;
    return { retentionMs };
  }

  #withPartitions(prepared: Promise<Prepared>): Promise<Prepared> {
    const nowMs = this.#parts.platform.clock.monotonicMs();
    // During an outage, one request must not queue behind another one, each with the whole timeout.
    if (nowMs - this.#partitionsAskedMs < partitionCountAgeMsMax) return prepared;
    this.#partitionsAskedMs = Infinity;
    return prepared.then(async ({ retentionMs }) => {
      const [support] = await Promise.allSettled([this.#parts.setUp.forOptions()]);
      if (this.#partitionsAskedMs === Infinity) this.#partitionsAskedMs = nowMs;
      return { retentionMs, support };
    });
  }

  #watchForStall(): void {
    this.#stallTimer?.cancel();
    this.#stallTimer = this.#parts.platform.timers.after(stalledAddMs, () =>
      detach(this.#parts.platform.timers, this.#checkTopic()),
    );
  }

  /** A producer retries the batches of a deleted topic for its whole timeout. Closing it rejects them. */
  async #checkTopic(): Promise<void> {
    const producer = this.#producer;
    const isStalled = producer !== undefined && producer.unreachable().length > 0;
    if (
      isStalled &&
      (await this.#parts.setUp.isTopicMissing()) &&
      producer === this.#producer &&
      this.#drained === undefined
    ) {
      this.#producer = undefined;
      this.#prepared = undefined;
      await producer.close(0);
    }
    if (this.#pending > 0) this.#watchForStall();
  }
}

/** The producer's errors name its two timeouts, which a queue sets from `addTimeout`. */
function nameOwnTimeout(error: unknown, timeoutMs: number): void {
  if (!(error instanceof OttlaClientError)) return;
  for (const option of ['maxBlockMs', 'deliveryTimeoutMs'])
    error.message = error.message.replace(`${option} (${timeoutMs} ms)`, `addTimeout (${timeoutMs} ms)`);
}

function levelTooLow(need: string): Error {
  return new RequestFailedError(`${need}, so the job is not stored; run "ottla cluster upgrade --execute"`, {
    kafkaError: 'UNSUPPORTED_VERSION',
    outcome: 'definitelyFailed',
  });
}

function topicDeleted(topic: string): Error {
  return new RequestFailedError(
    `topic ${topic} was deleted, so the job is not stored; the next add creates the topic again`,
    {
      kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION',
    },
  );
}

function checkDelay(topic: string, delayMs: number, retentionMs: number): void {
  if (delayMs < retentionMs) return;
  throw new InvalidOptionError(
    Number.isNaN(retentionMs)
      ? `a delay needs the right describeConfigs on topic ${topic}, to check that the topic keeps the job so long`
      : `the delay is ${delayMs} ms, and topic ${topic} deletes records after ${retentionMs} ms; set retention.keep.unfinished=true on the topic`,
  );
}
