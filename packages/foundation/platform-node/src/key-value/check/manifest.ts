/** Reads a manifest of LevelDB: the tables of the store, and the first write-ahead log that follows them. */

import { isError } from '@ottla/base';
import type { LogRecord } from './log-format.ts';
import { VarintReader } from './varints.ts';

export interface Manifest {
  /** The size of each table in bytes, by its number. */
  readonly tables: ReadonlyMap<number, number>;
  /** The oldest write-ahead log that is needed; 0 in a store that was never opened. */
  readonly firstLog: number;
  /** Another write-ahead log that is needed; 0 if there is none. */
  readonly previousLog: number;
  /** The sequence number of the last change when the manifest was written. */
  readonly lastSequence: number;
}

const field = {
  comparator: 1,
  firstLog: 2,
  nextFile: 3,
  lastSequence: 4,
  compactPointer: 5,
  deletedTable: 6,
  newTable: 7,
  previousLog: 9,
} as const;

/** Undefined if the records contradict each other. */
export function readManifest(records: readonly LogRecord[]): Manifest | undefined {
  const reading = { tables: new Map<number, number>(), firstLog: -1, previousLog: 0, lastSequence: -1 };
  try {
    for (const { bytes } of records) {
      const reader = new VarintReader(bytes);
      while (reader.at < bytes.byteLength) if (!readField(reader, reading)) return undefined;
    }
  } catch (error) {
    if (isError(error) && error.name === 'RangeError') return undefined;
    throw error;
  }
  return reading.firstLog < 0 || reading.lastSequence < 0 ? undefined : reading;
}

type Reading = { -readonly [Key in keyof Manifest]: Manifest[Key] } & { readonly tables: Map<number, number> };

function readField(reader: VarintReader, reading: Reading): boolean {
  switch (reader.number()) {
    case field.comparator:
      reader.raw();
      return true;
    case field.firstLog:
      reading.firstLog = reader.number();
      return true;
    case field.previousLog:
      reading.previousLog = reader.number();
      return true;
    case field.nextFile:
      reader.number();
      return true;
    case field.lastSequence:
      reading.lastSequence = reader.number();
      return true;
    case field.compactPointer:
      reader.number();
      reader.raw();
      return true;
    case field.deletedTable:
      reader.number();
      reading.tables.delete(reader.number());
      return true;
    case field.newTable: {
      reader.number();
      const table = reader.number();
      reading.tables.set(table, reader.number());
      reader.raw();
      reader.raw();
      return true;
    }
    default:
      return false;
  }
}
