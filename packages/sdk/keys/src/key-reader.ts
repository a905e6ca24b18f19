/** Reads pages of a key, and finds its partition. */
import { errorOfItem, integerArgument, partitionOfKey } from '@ottla/client-core';
import { keysService, type ReadKeyRequest, type ReadKeyResponse } from '@ottla/rpc';
import { aboutKey } from './encoding.ts';
import { SplitKeyError } from './errors.ts';
import { locatedKeysMax } from './limits.ts';
import type { TopicLink } from './topic-link.ts';
import type { KeyedTopicOptions, KeyOptions } from './types.ts';

export type PageRange = Partial<
  Pick<ReadKeyRequest, 'startOffset' | 'endOffset' | 'backwards' | 'maxRecords' | 'maxWaitMs'>
>;

export interface Location {
  readonly partition: number;
  /** The last record in that partition, if the key was searched. */
  readonly last?: ReadKeyResponse | undefined;
}

export const lastRecord: PageRange = { backwards: true, maxRecords: 1 };

export class KeyReader {
  readonly link: TopicLink;
  readonly #partitioner: KeyedTopicOptions<unknown>['partitioner'];
  readonly #readUncommitted: boolean;
  /** The partitions in which keys were last seen, the least recent one first. */
  readonly #located = new Map<string, number>();

  constructor(link: TopicLink, partitioner: KeyedTopicOptions<unknown>['partitioner'], readUncommitted: boolean) {
    this.link = link;
    this.#partitioner = partitioner;
    this.#readUncommitted = readUncommitted;
  }

  page(key: Uint8Array, partition: number, range: PageRange): Promise<ReadKeyResponse> {
    const read = {
      key,
      startOffset: 0,
      backwards: false,
      maxRecords: 0,
      maxWaitMs: 0,
      readUncommitted: this.#readUncommitted,
      ...range,
    };
    return this.link.repeating(async () => {
      const response = await this.link.send({
        method: keysService.readKey,
        partition,
        make: (correlationId, target) => ({ correlationId, target, ...read }),
        errorOf: ({ error }) => error,
      });
      if (response.error !== undefined) throw errorOfItem(response.error, aboutKey(this.link.name, key));
      return response;
    });
  }

  /** The last record of the key in each partition. */
  async search(key: Uint8Array): Promise<ReadKeyResponse[]> {
    const length = await this.link.partitionCount();
    return Promise.all(Array.from({ length }, (_, partition) => this.page(key, partition, lastRecord)));
  }

  /** A key without records belongs where Kafka's Java client would put it. Rejects with a `SplitKeyError`. */
  async locate(key: Uint8Array, options: KeyOptions): Promise<Location> {
    const given = this.#given(key, options, await this.link.partitionCount());
    if (given !== undefined) return { partition: given };
    const pages = await this.search(key);
    const found = partitionsWithKey(pages);
    const name = nameOf(key);
    this.#located.delete(name);
    if (found.length > 1) throw new SplitKeyError(aboutKey(this.link.name, key), found);
    const partition = found[0] ?? partitionOfKey(key, pages.length);
    if (found.length === 1) this.#located.set(name, partition);
    if (this.#located.size > locatedKeysMax) this.#located.delete(this.#located.keys().next().value as string);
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
      (options.expected === null ? undefined : this.#located.get(nameOf(key)))
    );
  }

  #given(key: Uint8Array, { partition }: KeyOptions, partitionCount: number): number | undefined {
    if (partition !== undefined) return integerArgument('partition', partition, 0);
    if (partitionCount === 1) return 0;
    return this.#partitioner && integerArgument('the result of partitioner', this.#partitioner(key, partitionCount), 0);
  }
}

/** For the result of `search`. A record of an open transaction counts. */
export function partitionsWithKey(pages: readonly ReadKeyResponse[]): number[] {
  return pages.flatMap(({ records, blocked }, partition) => (records.length > 0 || blocked ? [partition] : []));
}

function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
