import type { ByteReader } from './byte-reader.ts';

const cellsPerField = 3;

/** Finds the fields (`tag length bytes`) of one record, or of one nested structure, by their tags. */
export class StoredFields {
  readonly #reader: ByteReader;
  /**
   * The tag, start and end of each field, in the order of the bytes. There are few fields, so a linear search is faster
   * than an index.
   */
  readonly #fields: number[] = [];
  /** One bit for each tag modulo 32. Most optional fields are missing, and this saves the search for them. */
  #tagBits = 0;

  constructor(reader: ByteReader) {
    this.#reader = reader;
    while (reader.remaining > 0) {
      const tag = reader.unsigned();
      const length = reader.unsigned();
      const start = reader.position;
      reader.skip(length);
      this.#fields.push(tag, start, start + length);
      this.#tagBits |= 1 << tag;
    }
  }

  /** The bytes of the last field with this tag; undefined if there is none. The reader is valid until the next call. */
  last(tag: number): ByteReader | undefined {
    if ((this.#tagBits & (1 << tag)) === 0) return undefined;
    for (let at = this.#fields.length - cellsPerField; at >= 0; at -= cellsPerField)
      if (this.#fields[at] === tag) return this.#bytesAt(at);
    return undefined;
  }

  /** The fields inside each field with this tag. */
  nested(tag: number): StoredFields[] {
    const found: StoredFields[] = [];
    for (let at = 0; at < this.#fields.length; at += cellsPerField) {
      if (this.#fields[at] !== tag) continue;
      const reader = this.#bytesAt(at);
      found.push(new StoredFields(reader.part(reader.remaining)));
    }
    return found;
  }

  #bytesAt(at: number): ByteReader {
    return this.#reader.moveTo(this.#fields[at + 1] ?? 0, this.#fields[at + 2] ?? 0);
  }
}
