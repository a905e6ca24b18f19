import { equal, ok } from 'node:assert/strict';
import { platformOf } from '@ottla/client-core';
import { type Job, JobFailedError, Queue, RejectJobError } from '@ottla/queue';
import type { Application, Installation, Instance, Process, Surroundings } from '../application.ts';
import type { Input } from '../ledger.ts';

const topic = 'mails';
const helperTopic = `dlq.${topic}`;

export const queue: Application = {
  name: 'queue',
  description:
    'A queue with a schedule, and with jobs that succeed, fail permanently, are cancelled or are delayed for 30 days. Each job must run once, and a cancelled job must never run. A job id must return only its own job and result, each dead job must have a dead-letter record, and the schedule must keep running.',
  topic,
  helperTopic,
  setUp: [],
  install: (surroundings) => new Mailer(surroundings),
};

const kinds = ['plain', 'dead', 'cancelled', 'delayed'] as const;
const kindOf = (id: number): string => kinds[id % kinds.length]!;
const delayMs = 30 * 86_400_000;
const keepResultsMs = 86_400_000;

/** The id of an input, or a run of the schedule. */
type Data = number | 'digest';

class Mailer implements Installation {
  readonly remedies: Installation['remedies'] = {
    'lost jobs': () => this.#surroundings.ledger.acceptLoss(),
    'unfinished jobs': () => undefined,
    'deleted schedule': () => this.#withQueue(setSchedule),
    'queue stays behind': () => this.#withQueue((mails) => this.#beginAgain(mails)),
  };
  readonly #surroundings: Surroundings;
  readonly #added = new Map<Input, { readonly jobId: string; readonly atMs: number }>();
  readonly #handled: number[] = [];
  readonly #cancelled: number[] = [];
  /** The planned times of the runs that were handled. */
  readonly #digests: number[] = [];
  #hasSchedule = false;
  #lastWriteMs = 0;
  /** Indexes in `#handled`. The letters of jobs before the first one were deleted on purpose. */
  #firstLetter = 0;
  #handledAtLastCheck = 0;

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings;
  }

  open({ client, own }: Process): Instance {
    const mails = own(new Queue<Data>(topic, { ...client, keepResults: keepResultsMs }));
    const { clock, logger } = platformOf(client);
    const onError = (error: unknown): void => {
      if (!(error instanceof RejectJobError)) logger.warn('onError', { error });
    };
    return {
      write: (input) => this.#add(mails, input, clock.wallMs()),
      start: async () => {
        if (!this.#hasSchedule) await setSchedule(mails);
        this.#hasSchedule = true;
        mails.work((job) => this.#handle(job), { onError });
      },
      check: async () => {
        await this.#checkRuns(mails, clock.wallMs());
        await this.#checkResults(mails, clock.wallMs());
        await this.#checkLetters();
        ok(
          this.#digests.some((plannedMs) => plannedMs > this.#lastWriteMs),
          'the schedule adds no job',
        );
        this.#handledAtLastCheck = this.#handled.length;
      },
    };
  }

  giveUpHelperTopic(): void {
    this.#firstLetter = this.#handledAtLastCheck;
  }

  async #withQueue(use: (mails: Queue<Data>) => Promise<unknown>): Promise<void> {
    const mails = new Queue<Data>(topic, this.#surroundings.client());
    await use(mails).finally(() => mails.close());
  }

  async #beginAgain(mails: Queue<Data>): Promise<void> {
    const { ledger, client } = this.#surroundings;
    await mails.drain({ delayed: true });
    this.#added.clear();
    const ended = new Set([...this.#handled, ...this.#cancelled]);
    for (const input of ledger.having('kept', 'trimmed'))
      if (!ended.has(input.id)) await this.#add(mails, input, platformOf(client()).clock.wallMs());
    await setSchedule(mails);
  }

  async #add(mails: Queue<Data>, input: Input, atMs: number): Promise<void> {
    const { id, key } = input;
    const kind = kindOf(id);
    const delay = kind === 'delayed' ? delayMs : '2s';
    const jobId = await mails.add(id, kind === 'plain' || kind === 'dead' ? { key } : { delay });
    this.#added.set(input, { jobId, atMs });
    this.#lastWriteMs = atMs;
    if (kind === 'cancelled' && (await mails.cancel(jobId))) this.#cancelled.push(id);
  }

  #handle({ data, headers }: Job<Data>): string {
    if (data === 'digest') {
      this.#digests.push(Number(headers['ottla-planned-at']));
      return 'digest';
    }
    this.#handled.push(data);
    if (kindOf(data) === 'dead') throw new RejectJobError('no such address');
    return `sent ${data}`;
  }

  async #checkRuns(mails: Queue<Data>, nowMs: number): Promise<void> {
    const waiting: number[] = [];
    for (const [{ id }, { jobId, atMs }] of this.#added) {
      const job = await mails.getJob(jobId);
      equal(job?.data ?? id, id, `the id ${jobId} of input ${id} gives the job ${job?.data}`);
      if (kindOf(id) === 'delayed' && job?.state === 'delayed' && nowMs < atMs + delayMs) waiting.push(id);
    }
    this.#surroundings.ledger.expectOnce(
      'handled, cancelled or waiting',
      [...this.#handled, ...this.#cancelled, ...waiting],
      'outside',
    );
  }

  async #checkResults(mails: Queue<Data>, nowMs: number): Promise<void> {
    for (const [{ id, fate, mayBeMissing }, { jobId, atMs }] of this.#added) {
      if (kindOf(id) !== 'plain') continue;
      try {
        const result = await mails.result(jobId, { timeout: '30s' });
        equal(result, `sent ${id}`, `input ${id} has the result "${String(result)}"`);
      } catch (error) {
        if (!(error instanceof JobFailedError)) throw error;
        ok(
          fate !== 'kept' || mayBeMissing || nowMs > atMs + keepResultsMs,
          `input ${id} has no result: ${error.message}`,
        );
      }
    }
  }

  async #checkLetters(): Promise<void> {
    const { read, ledger } = this.#surroundings;
    const letters = (await read(helperTopic)).map(({ value }) => Number(value));
    for (const { id } of ledger.having('kept', 'trimmed'))
      if (kindOf(id) === 'dead' && this.#handled.includes(id, this.#firstLetter))
        ok(letters.includes(id), `input ${id} has no dead letter`);
  }
}

function setSchedule(mails: Queue<Data>): Promise<Date> {
  return mails.schedule('digest', { every: '10s' }, 'digest');
}
