/**
 * The keys that a watch has reported. A watch that has missed too many changes reports all existing keys again. The
 * difference to the known keys gives the changes.
 */
import type { KeyChange, WatchEvent } from '@ottla/coordination';

export class KnownKeys {
  /** The revision of the last write of each key, by path. */
  #revisions = new Map<string, number>();
  #isFirst = true;
  readonly #reportsFirst: boolean;

  /** `reportsFirst`: existing keys at the start of the watch also count as changes. */
  constructor(reportsFirst: boolean) {
    this.#reportsFirst = reportsFirst;
  }

  get size(): number {
    return this.#revisions.size;
  }

  changesOf(event: WatchEvent): readonly KeyChange[] {
    if (event.kind === 'changes') {
      for (const { path, key } of event.changes) {
        if (key === undefined) this.#revisions.delete(path);
        else this.#revisions.set(path, key.modRevision);
      }
      return event.changes;
    }
    const before = this.#revisions;
    this.#revisions = new Map(event.keys.map(({ path, modRevision }) => [path, modRevision]));
    const mustReport = !this.#isFirst || this.#reportsFirst;
    this.#isFirst = false;
    if (!mustReport) return [];
    const gone = [...before.keys()].filter((path) => !this.#revisions.has(path));
    return [
      ...gone.map((path) => ({ kind: 'deleted', path, key: undefined, previous: undefined }) as const),
      ...event.keys
        .filter(({ path, modRevision }) => before.get(path) !== modRevision)
        .map((key) => ({ kind: 'put', path: key.path, key, previous: undefined }) as const),
    ];
  }
}
