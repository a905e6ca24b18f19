import { sharedEndOffset, type TopicLife } from '@ottla/base';
import {
  flagOption,
  InvalidOptionError,
  integerArgument,
  OffsetOutOfRangeError,
  shown,
  textArgument,
} from '@ottla/client-core';
import { aboutKey } from './encoding.ts';
import type { KeyReader, ReadPage } from './key-reader.ts';
import type { KeyReadOptions } from './types.ts';

/** The progress of one `history` or `follow`. */
export class Cursor {
  readonly #reader: KeyReader;
  readonly #key: Uint8Array;
  readonly #skipsDeleted: boolean;
  readonly #onDeleted: ((logStartOffset: number) => unknown) | undefined;
  /** The lowest offset that the reader still needs. Undefined: the start of the partition, wherever that is. */
  #offset: number | undefined;
  /** The highest position that the application has of the key. */
  #position: number | undefined;
  /** The topic's incarnation (life) to which `#offset` and `#position` belong. Undefined before the first page, unless it was given. */
  #lifeId: string | undefined;

  /** `before` is the position from which a history is continued backwards. */
  constructor(reader: KeyReader, key: Uint8Array, options: KeyReadOptions, before?: number) {
    const { after, lifeId, skipDeleted = false, onDeleted } = options;
    if (onDeleted !== undefined && typeof onDeleted !== 'function')
      throw new InvalidOptionError(`onDeleted is ${shown(onDeleted)}; it must be a function`);
    this.#reader = reader;
    this.#key = key;
    this.#skipsDeleted = flagOption('skipDeleted', skipDeleted);
    this.#onDeleted = onDeleted;
    this.#offset = after === undefined || after === null ? undefined : integerArgument('after', after, 0) + 1;
    this.#lifeId = lifeId === undefined ? undefined : textArgument('lifeId', lifeId);
    // Without a `lifeId`, `before` may be an arbitrary bound, so it is not checked as the position of a record.
    this.#position = (lifeId === undefined ? undefined : before) ?? after ?? undefined;
  }

  get hasPosition(): boolean {
    return this.#position !== undefined;
  }

  /** Starts again from the beginning, because the key has appeared in another partition. */
  restart(): void {
    this.#offset = undefined;
  }

  /**
   * Where the next page begins. A follower that has record 5 of its key may wait at offset 90. After a restore to offset 50, it continues at
   * 50. Throws a `StalePositionError` if the topic has lost a record that the application has.
   */
  startOffsetIn(life: TopicLife, partition: number): number {
    const lifeId = this.#lifeId;
    if (this.#position !== undefined)
      this.#reader.guard.check(life, { key: this.#key, partition, position: this.#position, lifeId });
    if (lifeId !== undefined && this.#offset !== undefined)
      this.#offset = Math.min(this.#offset, sharedEndOffset(life, lifeId, partition));
    return this.#offset ?? 0;
  }

  /** Checks whether retention has deleted records that the reader needs. Throws if it has an offset and does not skip them. */
  async ensureStored(partition: number, { logStartOffset }: ReadPage): Promise<void> {
    const offset = this.#offset;
    const topic = this.#reader.link.name;
    if ((offset ?? 0) >= logStartOffset) return;
    if (offset !== undefined && !this.#skipsDeleted)
      throw new OffsetOutOfRangeError(
        `${aboutKey(topic, this.#key)} may have had records at the offsets ${offset} to ${logStartOffset - 1}, which are deleted; pass skipDeleted: true to read those that are left`,
        { topic, partition, offset },
      );
    if (this.#onDeleted !== undefined) await this.#onDeleted(logStartOffset);
    else if (!this.#skipsDeleted) this.#reader.warnOfDeleted(partition, logStartOffset);
  }

  /** The application gets the records of this page. */
  deliver(partition: number, { records, life }: ReadPage): void {
    this.#lifeId = life.id;
    if (records.length === 0) return;
    this.#position = Math.max(this.#position ?? 0, records[0]?.position ?? 0, records.at(-1)?.position ?? 0);
    this.#reader.guard.returned(life, { key: this.#key, partition, position: this.#position });
  }

  /** Moves beyond a page that was read forwards. */
  async pass(partition: number, page: ReadPage): Promise<void> {
    await this.ensureStored(partition, page);
    const last = page.full ? page.records.at(-1) : undefined;
    this.#offset = Math.max(this.#offset ?? 0, last === undefined ? page.endOffset : last.position + 1);
  }
}
