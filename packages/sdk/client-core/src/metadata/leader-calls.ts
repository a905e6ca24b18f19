/**
 * Sends questions to the leaders of partitions in parallel. A leader that does not respond delays only its own
 * questions. Each group of questions is retried independently, while that can help.
 */

import { wait } from '@ottla/base';
import type { ServerAddress } from '../arguments/address.ts';
import { leaderlessError, leaderOf } from '../cluster/cluster-view.ts';
import type { Connection } from '../connection/connection.ts';
import { markOutcomeUnknown, type OttlaClientError } from '../errors/client-error.ts';
import { ClosedError, TimedOutError } from '../errors/errors.ts';
import { asClientError } from '../errors/from-server.ts';
import { detach } from '../faults.ts';
import { retryPauseMs } from '../retry/retry-plan.ts';
import type { MetadataView } from './metadata-view.ts';

/** A question about one partition. */
export interface AboutPartition {
  readonly topic: string;
  readonly partition: number;
}

/** A leader's result for one question. */
export type LeaderResult<Result> =
  { readonly ok: true; readonly result: Result } | { readonly ok: false; readonly error: OttlaClientError };

export interface LeaderCallOptions<Question extends AboutPartition, Result> {
  /** The subject of an error message: `the offset`. */
  readonly about: string;
  readonly timeoutMs: number;
  /** The subject of an error message about one question. Default: `about`, with the partition. */
  readonly aboutOne?: (question: Question) => string;
  /** Asks one leader. Returns one result for each question, in the same order. May throw if none can be served. */
  readonly ask: (leader: ServerAddress, questions: readonly Question[]) => Promise<readonly LeaderResult<Result>[]>;
  /** Whether a question may be repeated after this error. Default: if the error is retriable. */
  readonly mayRepeat?: (error: OttlaClientError) => boolean;
}

/** An open question with its promise. */
interface Open<Question, Result> {
  readonly question: Question;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: OttlaClientError) => void;
  /** Whether an attempt at a leader has ended with an unknown outcome. */
  readonly mayHaveTakenEffect: boolean;
}

interface Failed<Question, Result> extends Open<Question, Result> {
  readonly error: OttlaClientError;
}

export class LeaderCalls {
  readonly #connection: Connection;
  readonly #metadata: MetadataView;

  constructor(connection: Connection, metadata: MetadataView) {
    this.#connection = connection;
    this.#metadata = metadata;
  }

  /**
   * Returns a promise for each question. Each rejects with a client error, or with a `TimedOutError` after `timeoutMs`.
   */
  each<Question extends AboutPartition, Result>(
    questions: readonly Question[],
    options: LeaderCallOptions<Question, Result>,
  ): Promise<Result>[] {
    const run = new Run(this.#connection, this.#metadata, options);
    const open: Open<Question, Result>[] = [];
    const promises = questions.map(
      (question) =>
        new Promise<Result>((resolve, reject) => {
          open.push({ question, resolve, reject, mayHaveTakenEffect: false });
        }),
    );
    this.#metadata.want(questions.map(({ topic }) => topic));
    detach(this.#connection.platform.timers, run.attempt(open, 1));
    return promises;
  }
}

/** Asks one leader once. Never rejects. */
export async function askLeaderOnce<Question extends AboutPartition, Result>(
  leader: ServerAddress,
  questions: readonly Question[],
  { about, ask }: Pick<LeaderCallOptions<Question, Result>, 'about' | 'ask'>,
): Promise<readonly LeaderResult<Result>[]> {
  try {
    const results = await ask(leader, questions);
    return questions.map((_, index) => results[index] ?? { ok: false, error: incomplete(about) });
  } catch (thrown) {
    const error = asClientError(thrown, about);
    return questions.map(() => ({ ok: false, error }));
  }
}

/** One call of `each`. */
class Run<Question extends AboutPartition, Result> {
  readonly #connection: Connection;
  readonly #metadata: MetadataView;
  readonly #options: LeaderCallOptions<Question, Result>;
  readonly #endsAtMs: number;

  constructor(connection: Connection, metadata: MetadataView, options: LeaderCallOptions<Question, Result>) {
    this.#connection = connection;
    this.#metadata = metadata;
    this.#options = options;
    this.#endsAtMs = connection.platform.clock.monotonicMs() + options.timeoutMs;
  }

  /** Groups the questions by leader and sends each group. Refreshes the metadata first on a retry, or if a topic is unknown. */
  async attempt(open: readonly Open<Question, Result>[], attempts: number): Promise<void> {
    const isNew = open.some(({ question }) => this.#metadata.topic(question.topic) === undefined);
    // `failure` contains the reason if the metadata request fails.
    if (isNew || attempts > 1) await this.#metadata.refresh().catch(() => undefined);
    const byLeader = new Map<number, { readonly address: ServerAddress; readonly open: Open<Question, Result>[] }>();
    const leaderless: Failed<Question, Result>[] = [];
    for (const one of open) {
      const leader = leaderOf(this.#metadata.view, one.question.topic, one.question.partition);
      if (leader === undefined) leaderless.push({ ...one, error: this.#withoutLeader(one.question) });
      else {
        const group = byLeader.getOrInsert(leader.nodeId, { address: leader.address, open: [] });
        group.open.push(one);
      }
    }
    this.#failed(leaderless, attempts);
    for (const group of byLeader.values())
      detach(this.#connection.platform.timers, this.#ask(group.address, group.open, attempts));
  }

  async #ask(leader: ServerAddress, open: readonly Open<Question, Result>[], attempts: number): Promise<void> {
    const questions = open.map(({ question }) => question);
    const results = this.#connection.isClosed
      ? questions.map(() => ({ ok: false, error: closedError() }) as const)
      : await askLeaderOnce(leader, questions, this.#options);
    const failed: Failed<Question, Result>[] = [];
    for (const [index, one] of open.entries()) {
      const outcome = results[index];
      if (outcome?.ok === true) one.resolve(outcome.result);
      else {
        const error = outcome?.error ?? incomplete(this.#options.about);
        failed.push({ ...one, error, mayHaveTakenEffect: one.mayHaveTakenEffect || error.outcome === 'unknown' });
      }
    }
    this.#failed(failed, attempts);
  }

  /** Rejects the questions that failed permanently or timed out, and repeats the others after a pause. */
  #failed(failed: readonly Failed<Question, Result>[], attempts: number): void {
    const { platform, settings } = this.#connection;
    const { mayRepeat = (error: OttlaClientError) => error.retriable, about, timeoutMs } = this.#options;
    const { aboutOne = ({ topic, partition }) => `${about} of ${topic}-${partition}` } = this.#options;
    const pauseMs = retryPauseMs({ platform, settings }, attempts);
    const isLate = platform.clock.monotonicMs() + pauseMs > this.#endsAtMs;
    const again: Failed<Question, Result>[] = [];
    for (const one of failed) {
      const reject = (error: OttlaClientError): void =>
        one.reject(one.mayHaveTakenEffect ? markOutcomeUnknown(error) : error);
      if (this.#connection.isClosed) reject(closedError());
      else if (!mayRepeat(one.error)) reject(one.error);
      else if (isLate) reject(late(aboutOne(one.question), timeoutMs, one.error));
      else again.push(one);
    }
    if (again.length > 0)
      detach(
        platform.timers,
        wait(platform.timers, pauseMs).then(() => this.attempt(again, attempts + 1)),
      );
  }

  #withoutLeader({ topic, partition }: Question): OttlaClientError {
    const { view, failure } = this.#metadata;
    const isKnown = view.topics.has(topic) || view.problems.has(topic);
    return isKnown || failure === undefined
      ? leaderlessError(view, topic, partition)
      : asClientError(failure, this.#options.about);
  }
}

function closedError(): ClosedError {
  return new ClosedError('the client was closed');
}

function incomplete(about: string): OttlaClientError {
  return new TimedOutError(`${about}: the response does not contain each partition`, { outcome: 'unknown' });
}

function late(what: string, timeoutMs: number, cause: OttlaClientError): OttlaClientError {
  const { kafkaError, outcome } = cause;
  return new TimedOutError(`${what}: no response within ${timeoutMs} ms: ${cause.message}`, {
    cause,
    kafkaError,
    outcome,
  });
}
