/**
 * Compares the rows of tables with their histories in topics. Both are spread over files by key, so that one part at a time is in memory.
 *
 * The tables are read while they change. Each row was read at some moment after the comparison began, so it must be the last version
 * that its topic had before that, or one of the later ones.
 */
import type { ComparedRow } from '@ottla/connect';
import { comparedBytesMax, comparedParts, listedDifferencesMax } from '../limits.ts';
import { digestOf, Spill } from '../main.ts';

export interface Difference {
  /** The topic of a source, or the table of a sink. */
  readonly name: string;
  readonly key: string;
  readonly kind: 'only in the table' | 'only in the topic' | 'differs';
  /** The columns whose values differ. */
  readonly columns: readonly string[];
}

/** Where a version stands in its topic. */
export interface Position {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  /** Whether it is older than the comparison. */
  readonly isOld: boolean;
}

type Digests = Readonly<Record<string, string | null>>;
type Line = [name: string, key: string, values: Digests | null, isPartial: boolean, ...position: number[]];

interface State {
  row: Digests | null;
  version: Digests | null;
  isPartial: boolean;
  position: readonly number[];
  isMatched: boolean;
}

export class Comparison {
  /** Whether a column that no version has is a difference, as when compaction has left only events without a large value. */
  needsAllColumns = false;
  readonly #spill = new Spill();
  /** By name: the time and the offset of the last `TRUNCATE`. */
  readonly #truncations = new Map<string, readonly [number, number]>();
  /** The parts that may have differences. */
  #partsToCompare = Array.from({ length: comparedParts }, (_, part) => part);

  addRow(row: ComparedRow): void {
    this.#add('table', row, []);
  }

  /** Adds a row as one record of the topic has it. Call it in offset order for each partition. A row without a key is a `TRUNCATE`. */
  addVersion(row: ComparedRow, { partition, offset, timestamp, isOld }: Position): void {
    if (row.key === undefined) this.#truncations.set(row.name, [timestamp, offset]);
    else this.#add('topic', row, [partition, timestamp, offset, Number(isOld)]);
  }

  /** Counts and lists the keys that differ. It may be called again after more versions were added. */
  async differences(signal: AbortSignal): Promise<{ readonly count: number; readonly listed: Difference[] }> {
    const [listed, open] = [[] as Difference[], new Set<number>()];
    let count = 0;
    for (const part of this.#partsToCompare) {
      const passes = Math.ceil(
        (this.#spill.bytesOf(`table${part}`) + this.#spill.bytesOf(`topic${part}`)) / comparedBytesMax,
      );
      for (let pass = 0; pass < passes; pass++) {
        signal.throwIfAborted();
        for (const [id, state] of await this.#statesOf(
          part,
          (one) => Math.floor(hashOf(one) / comparedParts) % passes === pass,
        )) {
          const difference = this.#differenceOf(id, state);
          if (difference === undefined) continue;
          open.add(part);
          if (++count <= listedDifferencesMax) listed.push(difference);
        }
      }
    }
    this.#partsToCompare = [...open];
    const order = new Intl.Collator('en', { numeric: true });
    return { count, listed: listed.sort((one, other) => order.compare(one.name + one.key, other.name + other.key)) };
  }

  close(): void {
    this.#spill.close();
  }

  #add(side: 'table' | 'topic', { name, key = '', values, isPartial = false }: ComparedRow, position: number[]): void {
    const digests = values && Object.fromEntries(values.map(([column, text]) => [column, text && digestOf(text)]));
    this.#spill.add(
      `${side}${hashOf(`${name}\0${key}`) % comparedParts}`,
      JSON.stringify([name, key, digests, isPartial, ...position]),
    );
  }

  async #statesOf(part: number, isWanted: (id: string) => boolean): Promise<Map<string, State>> {
    const states = new Map<string, State>();
    for (const side of ['table', 'topic'])
      for await (const lines of this.#spill.read(`${side}${part}`))
        for (const line of lines) {
          const [name, key, values, isPartial, ...position] = JSON.parse(line) as Line;
          const id = `${name}\0${key}`;
          if (!isWanted(id)) continue;
          const state = states.getOrInsert(id, {
            row: null,
            version: null,
            isPartial: false,
            position: [],
            isMatched: false,
          });
          if (side === 'table') state.row = values;
          else {
            advance(state, values, isPartial, position);
            if (this.needsAllColumns) state.isPartial = false;
          }
        }
    return states;
  }

  #differenceOf(id: string, state: State): Difference | undefined {
    const [name = '', key = ''] = id.split('\0');
    const [[, time = 0, offset = 0], [cutTime = -1, cutOffset = 0] = []] = [
      state.position,
      this.#truncations.get(name),
    ];
    // A version from before the last TRUNCATE counts as deleted.
    if ((time - cutTime || offset - cutOffset) < 0) state.version = null;
    if (state.isMatched || matches(state)) return undefined;
    const kind = state.version === null ? 'only in the table' : state.row === null ? 'only in the topic' : 'differs';
    return { name, key, kind, columns: differingColumns(state) };
  }
}

function advance(state: State, values: Digests | null, isPartial: boolean, position: readonly number[]): void {
  const [partition, time = 0, , isOld] = position;
  const [lastPartition = partition, lastTime = 0] = state.position;
  // A key moves to another partition when the topic grows, or when the schema in its bytes changes.
  if (partition !== lastPartition && time < lastTime) return;
  if (isOld === 0 && matches(state)) state.isMatched = true;
  state.isPartial = isPartial && (state.version === null || state.isPartial);
  state.version = values && isPartial ? { ...state.version, ...values } : values;
  state.position = position;
}

function matches(state: State): boolean {
  return state.row === null || state.version === null
    ? state.row === state.version
    : differingColumns(state).length === 0;
}

/** The columns in which the row and its version differ. A column that a complete version lacks was added later, and counts as null. */
function differingColumns({ row, version, isPartial }: State): string[] {
  if (row === null || version === null) return [];
  return Object.keys(row).filter((column) =>
    Object.hasOwn(version, column) ? version[column] !== row[column] : !isPartial && row[column] !== null,
  );
}

/** FNV-1a. */
function hashOf(text: string): number {
  let hash = 0x811c_9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x0100_0193);
  return hash >>> 0;
}
