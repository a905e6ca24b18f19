/** Writes the entries of all segments as one record, and collects the next record meanwhile. */
import { type Crc32c, releaseAll, type Timers } from '@ottla/base';
import { entryHeadBytes, type JournalEntry, RecordEncoder, recordHeadBytes } from './format.ts';
import type { Group } from './held-bytes.ts';
import type { JournalFile } from './journal-file.ts';

interface NextRecord {
  readonly file: JournalFile;
  readonly position: number;
  readonly entries: (JournalEntry & Group)[];
  readonly stored: Promise<boolean>;
  readonly resolve: (isStored: boolean) => void;
}

export interface JournalWriterParts {
  readonly timers: Timers;
  readonly crc32c: Crc32c;
  /** Called once. That record and all later ones resolve with false. */
  readonly failed: (error: unknown) => void;
  readonly stored: (bytes: number) => void;
}

export class JournalWriter {
  readonly #parts: JournalWriterParts;
  readonly #encoder: RecordEncoder;
  /** At most one for each file. */
  readonly #records: NextRecord[] = [];
  #isRunning = false;
  #hasFailed = false;

  constructor(parts: JournalWriterParts) {
    this.#parts = parts;
    this.#encoder = new RecordEncoder(parts.crc32c);
  }

  /** The file must have room for it, see `roomFor`. Resolves with true when it is durable. */
  add(file: JournalFile, entry: JournalEntry & Group): Promise<boolean> {
    const last = this.#records.at(-1);
    const record = last?.file === file ? last : this.#begin(file);
    record.entries.push(entry);
    file.usedBytes += entryHeadBytes + entry.name.length + entry.bytes;
    for (const bufferRef of entry.bufferRefs) bufferRef.retain();
    if (!this.#isRunning) this.#schedule();
    return record.stored;
  }

  #begin(file: JournalFile): NextRecord {
    let resolve: NextRecord['resolve'] = () => undefined;
    const stored = new Promise<boolean>((given) => {
      resolve = given;
    });
    const record = { file, position: file.usedBytes, entries: [], stored, resolve };
    file.usedBytes += recordHeadBytes;
    file.written = stored;
    this.#records.push(record);
    return record;
  }

  /** Not at once, so that the other logs add their entries first. */
  #schedule(): void {
    this.#isRunning = true;
    this.#parts.timers.next(() => void this.#storeNext());
  }

  async #storeNext(): Promise<void> {
    const record = this.#records.shift();
    if (record === undefined) return;
    const { file, entries, position } = record;
    const bytes = file.usedBytes - position;
    try {
      if (!this.#hasFailed) await file.store(this.#encoder.encode(file.marker, entries), position);
    } catch (error) {
      this.#hasFailed = true;
      this.#parts.failed(error);
    }
    for (const { bufferRefs } of entries) releaseAll(bufferRefs);
    if (!this.#hasFailed) this.#parts.stored(bytes);
    record.resolve(!this.#hasFailed);
    if (this.#records.length > 0) this.#schedule();
    else this.#isRunning = false;
  }
}

/** The bytes that an entry needs in a file if it begins a record. */
export function roomFor(name: Uint8Array, bytes: number): number {
  return recordHeadBytes + entryHeadBytes + name.length + bytes;
}
