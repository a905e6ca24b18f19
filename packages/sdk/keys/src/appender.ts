/**
 * Sends conditional appends: writes that succeed only if the key is at the expected position (the offset of its last record).
 * Appends for one partition in the same turn of the event loop share a request, but each is retried separately.
 */
import { nextTurn, randomHex } from '@ottla/base';
import {
  asClientError,
  ClosedError,
  ConflictError,
  errorOfItem,
  IdReusedError,
  KeyHeldError,
  type OttlaClientError,
  RequestFailedError,
  SerializationError,
  TimedOutError,
  unlessFault,
} from '@ottla/client-core';
import {
  type AppendTerms,
  type AppendToKeysRequest,
  type ConditionalAppend,
  type ConditionalAppendResult,
  keysService,
  type NewKeyedRecord,
} from '@ottla/rpc';
import { aboutKey, bytesOfText, recordBytes } from './encoding.ts';
import { appendBytesMax, appendsPerRequestMax, requestBytesMax } from './limits.ts';
import type { PositionGuard } from './position-guard.ts';
import type { TopicLink } from './topic-link.ts';
import type { Appended, AppendOptions } from './types.ts';

/** One append, ready to be sent. */
export interface EncodedAppend {
  readonly partition: number;
  readonly key: Uint8Array;
  readonly records: NewKeyedRecord[];
  readonly options: Pick<AppendOptions, 'expected' | 'lifeId' | 'id' | 'signal'>;
  readonly deduplicateMs: number | undefined;
}

/** The transaction of an append. */
interface Enlistment extends Pick<AppendTerms, 'transaction' | 'baseSequence'> {
  readonly ensureUsable: () => void;
  /** Another transaction holds the key. Resolves with whether the append is tried again. */
  readonly waitForKey: () => Promise<boolean>;
}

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

  /**
   * Sends the append until it is stored, conflicts or times out. All attempts have the same id, so that the broker detects a repeat.
   * Each attempt first checks that the expected position belongs to the topic's current `life`, which changes if it is restored or
   * recreated.
   */
  async append(append: EncodedAppend, enlistment?: Enlistment): Promise<Appended> {
    const link = this.#link;
    const { partition, key, records, options } = append;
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
    const terms = termsOf(append, enlistment);
    const expectedPosition = terms === undefined ? (expected ?? -1) : undefined;
    let mayBeStored = false;
    for (const attempts = link.newAttempts(); ;) {
      options.signal?.throwIfAborted();
      enlistment?.ensureUsable();
      const firstAttempt = !mayBeStored && options.id === undefined;
      let error: OttlaClientError;
      try {
        const { life } = link;
        if (expected !== null) this.#guard.check(life, { key, partition, position: expected, lifeId });
        // A refused transactional id or a silent coordinator affects a whole request, so a transaction shares none.
        const request =
          enlistment === undefined
            ? this.#requestFor(partition, bytes, life.id)
            : this.#newRequest(partition, bytes, life.id);
        const slot = request.appends.push({ key, expectedPosition, terms, records, id, firstAttempt }) - 1;
        const result = (await request.results)[slot] as ConditionalAppendResult;
        const { position } = result;
        if (position >= 0) this.#guard.returned(life, { key, partition, position });
        if (!result.conflict && result.error === undefined)
          return { partition, position, isRepeated: result.duplicate, lifeId: life.id };
        error = errorOfResult(result, aboutKey(link.name, key), expected, terms);
        mayBeStored ||= result.mayBeStored;
      } catch (thrown) {
        error = asClientError(thrown, aboutKey(link.name, key));
        mayBeStored ||= error.outcome === 'unknown';
      }
      if (error instanceof KeyHeldError && (await enlistment?.waitForKey()) === true) continue;
      if (error instanceof ConflictError || error instanceof IdReusedError) throw error;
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
    const request = this.#newRequest(partition, bytes, lifeId);
    this.#open.set(partition, request);
    return request;
  }

  #newRequest(partition: number, bytes: number, lifeId: string): OpenRequest {
    const appends: ConditionalAppend[] = [];
    return { appends, bytes, results: this.#sendSoon(partition, appends, lifeId) };
  }

  async #sendSoon(
    partition: number,
    appends: ConditionalAppend[],
    lifeId: string,
  ): Promise<readonly ConditionalAppendResult[]> {
    const { timers } = this.#link.connection.platform;
    await unlessFault(timers, nextTurn(timers));
    if (this.#open.get(partition)?.appends === appends) this.#open.delete(partition);
    // The positions were checked against the life that the topic had in the turn before.
    if (this.#link.life.id !== lifeId)
      throw new RequestFailedError(`topic ${this.#link.name} was restored or created again`, { retriable: true });
    const response = await this.#link.send({
      method: keysService.appendToKeys,
      partition,
      make: (correlationId, target) => ({ correlationId, target, appends }),
      errorOf: ({ results }) => results[0]?.error,
      bytesOf: requestBytes,
    });
    return response.results;
  }
}

/** The ids, numbers and framing of a request, and the other fields of one append. */
const fieldBytes = { request: 80, append: 32 };

function requestBytes({ target, appends }: AppendToKeysRequest): number {
  let bytes = fieldBytes.request + (target?.topic.length ?? 0);
  for (const { key, id, records } of appends) {
    bytes += fieldBytes.append + key.length + id.length;
    for (const record of records) bytes += recordBytes(record);
  }
  return bytes;
}

function termsOf(
  { options, deduplicateMs }: EncodedAppend,
  enlistment: Enlistment | undefined,
): AppendTerms | undefined {
  if (enlistment === undefined && deduplicateMs === undefined) return undefined;
  const { transaction, baseSequence = 0 } = enlistment ?? {};
  return { expectedPosition: options.expected ?? -1, transaction, baseSequence, deduplicateMs };
}

function errorOfResult(
  result: ConditionalAppendResult,
  about: string,
  expected: number | null,
  terms: AppendTerms | undefined,
): OttlaClientError {
  const { error } = result;
  const position = result.position < 0 ? null : result.position;
  if (error === undefined)
    return new ConflictError(about, expected, position, result.mayBeStored ? 'unknown' : 'definitelyFailed');
  if (result.idReused) return new IdReusedError(about, result.position);
  if (result.held && terms?.transaction !== undefined) return new KeyHeldError(about, position);
  return errorOfItem(error, about);
}

/** An earlier attempt may have stored the records, whatever the last one says. */
function withUnknownOutcome(cause: OttlaClientError): OttlaClientError {
  const { message, kafkaError, retriable } = cause;
  const kind = [TimedOutError, ClosedError].find((one) => cause instanceof one) ?? RequestFailedError;
  return new kind(`${message} (the records may be stored)`, { cause, kafkaError, retriable, outcome: 'unknown' });
}
