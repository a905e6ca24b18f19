/** Sends conditional appends. Those of one turn for one partition share a request, and each is repeated by itself. */
import { randomHex } from '@ottla/base';
import {
  asClientError,
  ClosedError,
  errorOfItem,
  type OttlaClientError,
  RequestFailedError,
  SerializationError,
  TimedOutError,
} from '@ottla/client-core';
import { type ConditionalAppend, type ConditionalAppendResult, keysService, type NewKeyedRecord } from '@ottla/rpc';
import { aboutKey, bytesOfText, recordBytes } from './encoding.ts';
import { ConflictError } from './errors.ts';
import { appendBytesMax, appendsPerRequestMax, requestBytesMax } from './limits.ts';
import type { PositionGuard } from './position-guard.ts';
import type { TopicLink } from './topic-link.ts';
import type { Appended, AppendOptions } from './types.ts';

interface OpenRequest {
  readonly appends: ConditionalAppend[];
  readonly results: Promise<readonly ConditionalAppendResult[]>;
  bytes: number;
}

export class Appender {
  readonly #link: TopicLink;
  readonly #guard: PositionGuard;
  /** The requests that still take appends, by partition. */
  readonly #open = new Map<number, OpenRequest>();
  readonly #idPrefix: string;
  #serial = 0;

  constructor(link: TopicLink, guard: PositionGuard) {
    this.#guard = guard;
    this.#link = link;
    this.#idPrefix = randomHex(link.connection.platform.randomness).slice(0, 16);
  }

  async append(
    partition: number,
    key: Uint8Array,
    records: NewKeyedRecord[],
    options: AppendOptions,
  ): Promise<Appended> {
    const link = this.#link;
    const bytes = records.reduce((sum, record) => sum + key.length + recordBytes(record), 0);
    if (bytes > appendBytesMax)
      throw new SerializationError(
        `an append to ${aboutKey(link.name, key)} has ${bytes} bytes, more than ${appendBytesMax}`,
        {
          kafkaError: 'MESSAGE_TOO_LARGE',
        },
      );
    this.#serial += 1;
    const id = bytesOfText(options.id ?? this.#idPrefix + this.#serial.toString(36));
    const { expected, lifeId } = options;
    let mayBeStored = false;
    for (const attempts = link.newAttempts(); ; ) {
      const firstAttempt = !mayBeStored && options.id === undefined;
      let error: OttlaClientError;
      try {
        const { life } = link;
        if (expected !== null) this.#guard.check(life, { key, partition, position: expected, lifeId });
        const request = this.#requestFor(partition, bytes, life.id);
        const slot = request.appends.push({ key, expectedPosition: expected ?? -1, records, id, firstAttempt }) - 1;
        const result = (await request.results)[slot] as ConditionalAppendResult;
        const { position } = result;
        if (position >= 0) this.#guard.returned(life, { key, partition, position });
        if (result.conflict) {
          const outcome = result.mayBeStored ? 'unknown' : 'definitelyFailed';
          error = new ConflictError(aboutKey(link.name, key), expected, position < 0 ? null : position, outcome);
        } else if (result.error === undefined)
          return { partition, position, isRepeated: result.duplicate, lifeId: life.id };
        else error = errorOfItem(result.error, aboutKey(link.name, key));
        mayBeStored ||= result.mayBeStored;
      } catch (thrown) {
        error = asClientError(thrown, aboutKey(link.name, key));
        mayBeStored ||= error.outcome === 'unknown';
      }
      if (error instanceof ConflictError) throw error;
      try {
        await link.prepareRetry(error, attempts);
      } catch (thrown) {
        throw mayBeStored ? withUnknownOutcome(thrown as OttlaClientError) : thrown;
      }
    }
  }

  #requestFor(partition: number, bytes: number, lifeId: string): OpenRequest {
    const open = this.#open.get(partition);
    if (open !== undefined && open.appends.length < appendsPerRequestMax && open.bytes + bytes <= requestBytesMax) {
      open.bytes += bytes;
      return open;
    }
    const appends: ConditionalAppend[] = [];
    const request = { appends, bytes, results: this.#sendSoon(partition, appends, lifeId) };
    this.#open.set(partition, request);
    return request;
  }

  async #sendSoon(
    partition: number,
    appends: ConditionalAppend[],
    lifeId: string,
  ): Promise<readonly ConditionalAppendResult[]> {
    await new Promise<void>((resolve) => this.#link.connection.platform.timers.soon(resolve));
    if (this.#open.get(partition)?.appends === appends) this.#open.delete(partition);
    // The positions were checked against the life that the topic had in the turn before.
    if (this.#link.life.id !== lifeId)
      throw new RequestFailedError(`topic ${this.#link.name} was restored or created again`, { retriable: true });
    const response = await this.#link.send({
      method: keysService.appendToKeys,
      partition,
      make: (correlationId, target) => ({ correlationId, target, appends }),
      errorOf: ({ results }) => results[0]?.error,
    });
    return response.results;
  }
}

/** An earlier attempt may have stored the records, whatever the last one says. */
function withUnknownOutcome(cause: OttlaClientError): OttlaClientError {
  const { message, kafkaError, retriable } = cause;
  const kind = [TimedOutError, ClosedError].find((one) => cause instanceof one) ?? RequestFailedError;
  return new kind(`${message} (the records may be stored)`, { cause, kafkaError, retriable, outcome: 'unknown' });
}
