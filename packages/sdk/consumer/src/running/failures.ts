/** Decides what happens after a handler of `run` has thrown, and reports the failure to `onError` or the log. */
import { chanceOf, type LogFields } from '@ottla/base';
import {
  type ClientPlatform,
  callSafely,
  isRejection,
  OttlaClientError,
  originOf,
  postponementMsOf,
  reasonOf,
  retryDelayMs,
  stackOf,
} from '@ottla/client-core';
import { deadLetterRetryMs, quietPostponementMsMax } from '../limits.ts';
import type { PartitionPosition } from '../record.ts';
import type { RunCounts } from '../run-state.ts';
import { causeOfDeath } from './dead-letters.ts';
import type { FailureSettings } from './run-options.ts';
import { type Call, firstUnitOf, recordsOf, type WorkQueues } from './work-queues.ts';

export interface FailuresParts {
  readonly platform: Pick<ClientPlatform, 'clock' | 'logger' | 'randomness'>;
  readonly groupId: string | undefined;
  readonly counts: RunCounts;
}

export class Failures<Key, Value> {
  readonly #parts: FailuresParts;
  readonly #settings: FailureSettings<Key, Value>;
  readonly #queues: WorkQueues<Key, Value>;

  constructor(parts: FailuresParts, settings: FailureSettings<Key, Value>, queues: WorkQueues<Key, Value>) {
    this.#parts = parts;
    this.#settings = settings;
    this.#queues = queues;
  }

  /**
   * Puts the records of a failed call back into their queues. The first rule that fits applies: postpone them after a `RetryLaterError`,
   * split a batch, retry after a backoff, dead-letter the record, or stop the run. A unit with a `death` is waiting for its dead letter.
   * `ending` is set if the run has already failed, so that no further call starts.
   */
  failed(
    call: Call<Key, Value>,
    thrown: unknown,
    ending: { readonly thrown: unknown } | undefined,
  ): 'continue' | 'stop' {
    const { attempts, backoff, deadLetterTopic, mayPostpone, mayRepeat } = this.#settings;
    const { counts, platform } = this.#parts;
    const unit = firstUnitOf(call);
    if (unit.death !== undefined) return this.#deadLetterFailed(call, thrown);
    const postponementMs = mayPostpone ? postponementMsOf(thrown) : undefined;
    if (postponementMs !== undefined) {
      counts.postponed += 1;
      this.#queues.repeat(call, postponementMs);
      this.#warnOfOutage(call, thrown);
      return 'continue';
    }
    // A handler that passes the run's signal to its calls throws the reason of that signal.
    if (ending !== undefined && thrown === ending.thrown) {
      this.#queues.repeat(call);
      return 'stop';
    }
    counts.failed += 1;
    if (ending !== undefined || !mayRepeat) return this.#stop(call, thrown);
    this.#queues.split(call);
    if (call.size > 1) {
      this.#queues.repeat(call);
      this.#report(call, thrown, 'consumer.batch.failed', { next: 'its records are tried again in smaller batches' });
      return 'continue';
    }
    if (unit.failedAttempts + 1 < attempts && !isRejection(thrown)) {
      unit.failedAttempts += 1;
      counts.retries += 1;
      const retryInMs = retryDelayMs(backoff, unit.failedAttempts, chanceOf(platform.randomness));
      this.#queues.repeat(call, retryInMs);
      this.#report(call, thrown, 'consumer.record.failed', { retryInMs });
      return 'continue';
    }
    if (deadLetterTopic === undefined) return this.#stop(call, thrown);
    unit.failedAttempts += 1;
    unit.death = { thrown };
    this.#queues.repeat(call);
    // If the partition is moving, the next member tries the record again, and no dead letter reports this failure.
    if (!unit.work.owner.wants(unit.work)) this.#report(call, thrown, 'consumer.record.failed', {});
    return 'continue';
  }

  /** The dead letter of the call's record is stored. */
  stored(call: Call<Key, Value>): void {
    const { deadLetterTopic } = this.#settings;
    const { counts } = this.#parts;
    counts.deadLetters += 1;
    // The default logger leaves out an event that repeats, so each line has the total.
    this.#report(call, firstUnitOf(call).death?.thrown, 'consumer.record.dead', {
      deadLetterTopic,
      total: counts.deadLetters,
    });
  }

  /** A short wait is normal, as for a rate limit. A long one would otherwise stop the consumer without a line in the log. */
  #warnOfOutage(call: Call<Key, Value>, thrown: unknown): void {
    const { clock, logger } = this.#parts.platform;
    const forMs = Math.round(clock.monotonicMs() - firstUnitOf(call).takenAtMs);
    if (forMs < quietPostponementMsMax) return;
    const reason = reasonOf((thrown as Error).cause ?? 'the handler keeps throwing a RetryLaterError');
    logger.warn('consumer.record.postponed', { ...this.#logFieldsOf(call), forMs, reason });
  }

  /** Only the write is repeated, not the handler. An outage of the cluster does not end the run, but a missing permission does. */
  #deadLetterFailed(call: Call<Key, Value>, thrown: unknown): 'continue' | 'stop' {
    const isPassing = thrown instanceof OttlaClientError && thrown.retriable;
    this.#queues.repeat(call, deadLetterRetryMs);
    this.#parts.platform.logger[isPassing ? 'warn' : 'error']('consumer.dead_letter.failed', {
      ...this.#logFieldsOf(call),
      deadLetterTopic: this.#settings.deadLetterTopic,
      reason: reasonOf(thrown),
    });
    return isPassing ? 'continue' : 'stop';
  }

  /** It is logged also with `onError`, because the error that `run` rejects with does not name the record. */
  #stop(call: Call<Key, Value>, thrown: unknown): 'stop' {
    const unit = firstUnitOf(call);
    unit.failedAttempts += 1;
    this.#queues.repeat(call);
    this.#parts.platform.logger.error('consumer.run.failed', {
      ...this.#logFieldsOf(call),
      attempt: unit.failedAttempts,
      reason: reasonOf(thrown),
      advice:
        'the run ends, and the next one gets this record again; to retry it or set it aside, pass attempts or deadLetterTopic',
    });
    this.#callOnError(call, thrown, false);
    return 'stop';
  }

  #report(call: Call<Key, Value>, thrown: unknown, event: string, fields: LogFields): void {
    if (this.#callOnError(call, thrown, event === 'consumer.record.dead')) return;
    const unit = firstUnitOf(call);
    const cause = unit.death === undefined ? thrown : causeOfDeath(unit);
    const stack = stackOf(cause);
    this.#parts.platform.logger.warn(event, {
      ...this.#logFieldsOf(call),
      ...(unit.failedAttempts > 0 && { attempt: unit.failedAttempts }),
      ...fields,
      reason: reasonOf(cause),
      ...(stack !== undefined && { stack, thrownAt: originOf(stack) }),
    });
  }

  /** False without the option. */
  #callOnError(call: Call<Key, Value>, thrown: unknown, isDead: boolean): boolean {
    const { onError } = this.#settings;
    if (onError === undefined) return false;
    const failure = {
      ...positionOf(call),
      records: recordsOf(call),
      attempt: firstUnitOf(call).failedAttempts,
      isDead,
    };
    callSafely(
      () => onError(thrown, failure),
      (own) =>
        this.#parts.platform.logger.error('consumer.on_error.failed', {
          ...this.#logFieldsOf(call),
          reason: reasonOf(own),
        }),
    );
    return true;
  }

  #logFieldsOf(call: Call<Key, Value>): LogFields {
    return { group: this.#parts.groupId, ...positionOf(call), ...(call.size > 1 && { records: call.size }) };
  }
}

/** The first record of a call. */
export function positionOf(call: Call<unknown, unknown>): PartitionPosition {
  const { owner, span } = firstUnitOf(call).work;
  return { topic: owner.topic, partition: owner.partition, offset: span.offset };
}
