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

/**
 * The progress of one `history()` or `follow()` call. A *position* is the offset of one of the key's records. The cursor keeps the highest
 * position that the application has, and the offset at which reading continues. That offset may be far ahead, past records of other keys.
 */
export class Cursor {
  readonly #reader: KeyReader;
  readonly #key: Uint8Array;
  readonly #skipsDeleted: boolean;
  readonly #onDeleted: ((logStartOffset: number) => unknown) | undefined;
  /** The offset at which reading continues. Undefined: the start of the partition, wherever that is. */
  #nextOffset: number | undefined;
  /** The highest position that the application has received or passed in. A restore must not have removed that record. */
  #highestPosition: number | undefined;
  /** The topic's incarnation (life) to which the two fields above belong. Undefined before the first page, unless it was given. */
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
    this.#nextOffset = after === undefined || after === null ? undefined : integerArgument('after', after, 0) + 1;
    this.#lifeId = lifeId === undefined ? undefined : textArgument('lifeId', lifeId);
    // Without a `lifeId`, `before` may be an arbitrary bound, so it is not checked as the position of a record.
    this.#highestPosition = (lifeId === undefined ? undefined : before) ?? after ?? undefined;
  }

  get hasPosition(): boolean {
    return this.#highestPosition !== undefined;
  }

  /** Starts again from the beginning, because the key has appeared in another partition. */
  restart(): void {
    this.#nextOffset = undefined;
  }

  /**
   * The offset at which the next page starts. For example, a `follow()` call has returned the record at position 5, and waits at offset 90.
   * If the topic is restored to offset 50, the call continues at 50. If the restore removes position 5, this throws a `StalePositionError`.
   */
  startOffsetIn(life: TopicLife, partition: number): number {
    const lifeId = this.#lifeId;
    if (this.#highestPosition !== undefined)
      this.#reader.guard.check(life, { key: this.#key, partition, position: this.#highestPosition, lifeId });
    if (lifeId !== undefined && this.#nextOffset !== undefined)
      this.#nextOffset = Math.min(this.#nextOffset, sharedEndOffset(life, lifeId, partition));
    return this.#nextOffset ?? 0;
  }

  /** Reports offsets that retention deleted before they were read. Throws, unless reading starts at the beginning or has `skipDeleted`. */
  async ensureStored(partition: number, { logStartOffset }: ReadPage): Promise<void> {
    const offset = this.#nextOffset;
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

  /** Notes the highest position of a page that the application is about to get. */
  deliver(partition: number, { records, life }: ReadPage): void {
    this.#lifeId = life.id;
    if (records.length === 0) return;
    this.#highestPosition = Math.max(
      this.#highestPosition ?? 0,
      records[0]?.position ?? 0,
      records.at(-1)?.position ?? 0,
    );
    this.#reader.guard.returned(life, { key: this.#key, partition, position: this.#highestPosition });
  }

  /** Moves beyond a page that was read forwards. */
  async pass(partition: number, page: ReadPage): Promise<void> {
    await this.ensureStored(partition, page);
    const last = page.full ? page.records.at(-1) : undefined;
    this.#nextOffset = Math.max(this.#nextOffset ?? 0, last === undefined ? page.endOffset : last.position + 1);
  }
}
