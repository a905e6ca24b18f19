/** Reads pages of a key, and finds its partition. */

import { setNewest, type TopicLife } from '@ottla/base';
import {
  type Duration,
  errorOfItem,
  integerArgument,
  partitionOfKey,
  SplitKeyError,
  transactionalWriterOf,
} from '@ottla/client-core';
import { keysService, type ReadKeyRequest, type ReadKeyResponse } from '@ottla/rpc';
import { aboutKey, nameOfKey } from './encoding.ts';
import { locatedKeysMax } from './limits.ts';
import type { PositionGuard } from './position-guard.ts';
import type { TopicLink } from './topic-link.ts';
import type { InTransaction, KeyedTopicOptions, KeyOptions } from './types.ts';

export type PageRange = Partial<
  Pick<ReadKeyRequest, 'startOffset' | 'endOffset' | 'backwards' | 'maxRecords' | 'maxWaitMs' | 'transaction'>
>;

type ReadMode = Pick<ReadKeyRequest, 'readUncommitted' | 'confirmLeader'>;

/** A response, and the topic's incarnation (life) to which its positions belong. */
export interface ReadPage extends ReadKeyResponse {
  readonly life: TopicLife;
}

export interface Location {
  readonly partition: number;
  /** The last record in that partition, if the key was searched. */
  readonly last?: ReadPage | undefined;
}

export const lastRecord = (): PageRange => ({ backwards: true, maxRecords: 1 });

/** The transaction of a read, as its request names it. Throws an `InvalidOptionError`. */
export function transactionOf({ transaction }: InTransaction): PageRange['transaction'] {
  return transaction === undefined ? undefined : transactionalWriterOf(transaction).identity;
}

export class KeyReader {
  readonly link: TopicLink;
  readonly guard: PositionGuard;
  readonly #partitioner: KeyedTopicOptions<unknown, Duration>['partitioner'];
  readonly #mode: ReadMode;
  /** The partitions in which keys were last seen, the least recent one first. */
  readonly #located = new Map<string, number>();
  /** The start of each partition at its last warning. */
  readonly #warnedStarts = new Map<number, number>();

  constructor(
    link: TopicLink,
    guard: PositionGuard,
    partitioner: KeyedTopicOptions<unknown, Duration>['partitioner'],
    mode: ReadMode,
  ) {
    this.link = link;
    this.guard = guard;
    this.#partitioner = partitioner;
    this.#mode = mode;
  }

  /** Reads one page, with retries. `rangeIn` is called for each attempt, because the topic may be replaced between two. */
  page(key: Uint8Array, partition: number, rangeIn: (life: TopicLife) => PageRange): Promise<ReadPage> {
    return this.link.repeating(async () => {
      const { life } = this.link;
      const read = {
        key,
        startOffset: 0,
        backwards: false,
        maxRecords: 0,
        maxWaitMs: 0,
        ...this.#mode,
        ...rangeIn(life),
      };
      const response = await this.link.send({
        method: keysService.readKey,
        partition,
        make: (correlationId, target) => ({ correlationId, target, ...read }),
        errorOf: ({ error }) => error,
      });
      if (response.error !== undefined) throw errorOfItem(response.error, aboutKey(this.link.name, key));
      return { ...response, life };
    });
  }

  /** Logs that histories may be cut, once for each new start of a partition. */
  warnOfDeleted(partition: number, logStartOffset: number): void {
    if (logStartOffset === 0 || this.#warnedStarts.get(partition) === logStartOffset) return;
    this.#warnedStarts.set(partition, logStartOffset);
    this.link.connection.platform.logger.warn('keys.history.cut', {
      reason: `the offsets below ${logStartOffset} of ${this.link.name}-${partition} are deleted, so the history of a key may lack its first records. To keep records, set retention.ms=-1 on the topic; if this is intended, pass skipDeleted: true`,
    });
  }

  /** The last record of the key in each partition. */
  async search(key: Uint8Array): Promise<ReadPage[]> {
    const length = await this.link.partitionCount();
    return Promise.all(Array.from({ length }, (_, partition) => this.page(key, partition, lastRecord)));
  }

  /** Finds the key's partition; for a new key, the one that Kafka's Java client would choose. A `SplitKeyError` if it is in several. */
  async locate(key: Uint8Array, options: KeyOptions): Promise<Location> {
    const given = this.#given(key, options, await this.link.partitionCount());
    if (given !== undefined) return { partition: given };
    const pages = await this.search(key);
    const found = partitionsWithKey(pages);
    const name = nameOfKey(key);
    this.#located.delete(name);
    if (found.length > 1) throw new SplitKeyError(aboutKey(this.link.name, key), found);
    const partition = found[0] ?? partitionOfKey(key, pages.length);
    if (found.length === 1) setNewest(this.#located, name, partition, locatedKeysMax);
    return { partition, last: pages[partition] };
  }

  /** The partition for an append, if it needs no search. A key that must be new is always searched. */
  known(
    key: Uint8Array,
    options: KeyOptions & { readonly expected: number | null },
    partitionCount: number,
  ): number | undefined {
    return (
      this.#given(key, options, partitionCount) ??
      (options.expected === null ? undefined : this.#located.get(nameOfKey(key)))
    );
  }

  #given(key: Uint8Array, { partition }: KeyOptions, partitionCount: number): number | undefined {
    if (partition !== undefined) return integerArgument('partition', partition, 0);
    if (partitionCount === 1) return 0;
    return this.#partitioner && integerArgument('the result of partitioner', this.#partitioner(key, partitionCount), 0);
  }
}

/** The partitions in which `search` has found the key. A record of an open transaction counts. */
export function partitionsWithKey(pages: readonly ReadKeyResponse[]): number[] {
  return pages.flatMap(({ records, blocked }, partition) => (records.length > 0 || blocked ? [partition] : []));
}
