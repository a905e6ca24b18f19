/**
 * Serves the watches of keys and elections. It stores the latest revisions. A watch is a position in them, and reads the
 * later ones when its client can receive them. So a slow watch uses almost no memory. If its next revision is no longer
 * stored, it restarts: it gets the complete state from an image, in parts (FAULT-31, FAULT-32).
 *
 * INV-WATCH-2: a watch gets each revision after its position once, complete and in order; or a restart, and then the later
 * revisions.
 */
import type {
  ElectionId,
  MetadataDelta,
  MetadataImage,
  Revision,
  RevisionChanges,
  Watch,
  WatchBatch,
  WatchFilter,
} from '@ottla/metadata-core';
import {
  watchBatchBytesMax,
  watchBatchEventsMax,
  watchesMax,
  watchProgressRevisions,
  watchRevisionBytesMax,
} from '../limits.ts';
import { type Restart, restartOf } from './restart.ts';
import { bytesOfEvent, WatchHistory } from './watch-history.ts';

export class WatchHub {
  readonly #watches = new Set<RevisionWatch>();
  #hasLostLeader = false;
  #history: WatchHistory;
  #image: MetadataImage;

  constructor(image: MetadataImage, historyBytesMax?: number) {
    this.#image = image;
    this.#history = new WatchHistory(image.coordination.revision, historyBytesMax);
  }

  get size(): number {
    return this.#watches.size;
  }

  /** Called with committed changes. */
  follow({ coordination, revisions }: MetadataDelta, image: MetadataImage): void {
    this.#image = image;
    if (coordination === undefined) return;
    this.#history.add(revisions, coordination.revision);
    for (const watch of this.#watches) watch.wake();
  }

  /** Whether this node has had no leader for a long time. */
  get hasLostLeader(): boolean {
    return this.#hasLostLeader;
  }

  /** Without a leader, all watches end, so that their clients continue on another node. */
  inTouch(hasContact: boolean): void {
    if (this.#hasLostLeader !== hasContact) return;
    this.#hasLostLeader = !hasContact;
    if (!hasContact) for (const watch of this.#watches) watch.wake();
  }

  /** Opens a watch from a revision on; 0 starts with the complete state. Undefined if there are too many watches. */
  open(filter: WatchFilter, afterRevision: Revision, ready: () => void): Watch | undefined {
    if (this.#watches.size >= watchesMax) return undefined;
    const watch = new RevisionWatch(this, filter, afterRevision, ready);
    this.#watches.add(watch);
    return watch;
  }

  close(watch: RevisionWatch): void {
    this.#watches.delete(watch);
  }

  get history(): WatchHistory {
    return this.#history;
  }

  get image(): MetadataImage {
    return this.#image;
  }
}

class RevisionWatch implements Watch {
  readonly #hub: WatchHub;
  readonly #filter: WatchFilter;
  readonly #ready: () => void;
  /** The last revision that was checked, and the last one that was sent. */
  #checkedRevision: Revision;
  #reportedRevision: Revision;
  #restart: Restart | undefined;
  #isAwake = true;
  /** Nothing was sent yet. A watch that resumes also gets its start revision immediately. */
  #isNew = true;

  constructor(hub: WatchHub, filter: WatchFilter, after: Revision, ready: () => void) {
    this.#hub = hub;
    this.#filter = filter;
    this.#ready = ready;
    this.#checkedRevision = after;
    this.#reportedRevision = after;
    if (after === 0) this.#restart = restartOf(hub.image, filter);
  }

  get hasLostLeader(): boolean {
    return this.#hub.hasLostLeader;
  }

  wake(): void {
    if (this.#isAwake) return;
    this.#isAwake = true;
    this.#ready();
  }

  take(): WatchBatch | undefined {
    const { history, image } = this.#hub;
    if (this.#restart === undefined && !history.knowsAfter(this.#checkedRevision))
      this.#restart = restartOf(image, this.#filter);
    if (this.#restart !== undefined) return this.#takeRestart(this.#restart);
    const batch = this.#takeRevisions();
    if (batch === undefined) this.#isAwake = false;
    return batch;
  }

  close(): void {
    this.#hub.close(this);
  }

  #takeRestart(restart: Restart): WatchBatch {
    const batch = restart.next();
    if (batch.more) return batch;
    this.#restart = undefined;
    this.#isNew = false;
    this.#checkedRevision = this.#reportedRevision = batch.revision;
    return batch;
  }

  /** Whole revisions, up to the size of a batch. A revision above the size of a message is sent as a restart. */
  #takeRevisions(): WatchBatch | undefined {
    const keys: WatchBatch['keys'][number][] = [];
    const leaders: WatchBatch['leaders'][number][] = [];
    let bytes = 0;
    for (;;) {
      const changes = this.#hub.history.after(this.#checkedRevision);
      if (changes === undefined) break;
      const watched = changes.keys.filter(({ path }) => isWatched(this.#filter.prefixes, path));
      const watchedBytes = watched.reduce((sum, event) => sum + bytesOfEvent(event), 0);
      if (bytes > 0 && bytes + watchedBytes > watchBatchBytesMax) break;
      if (watchedBytes > watchRevisionBytesMax) {
        this.#restart = restartOf(this.#hub.image, this.#filter);
        return this.#takeRestart(this.#restart);
      }
      bytes += watchedBytes;
      this.#checkedRevision = changes.revision;
      for (const event of watched) keys.push(event);
      leaders.push(...changes.leaders.filter((event) => isAbout(this.#filter.elections, event)));
      if (keys.length + leaders.length >= watchBatchEventsMax) break;
    }
    const isQuiet = keys.length + leaders.length === 0;
    // A watch that resumes from an old revision restarts, so a watch without events gets its progress from time to time.
    const isDue = this.#isNew
      ? this.#checkedRevision <= this.#hub.image.coordination.revision
      : this.#checkedRevision - this.#reportedRevision >= watchProgressRevisions;
    if (isQuiet && !isDue) return undefined;
    this.#isNew = false;
    this.#reportedRevision = this.#checkedRevision;
    return { revision: this.#checkedRevision, restarted: false, more: false, keys, leaders };
  }
}

function isWatched(prefixes: readonly string[], path: string): boolean {
  return prefixes.some((prefix) => path.startsWith(prefix));
}

function isAbout(elections: readonly ElectionId[], { before, after }: RevisionChanges['leaders'][number]): boolean {
  const one = after ?? before;
  return elections.some(({ purpose, name }) => one?.purpose === purpose && one.name === name);
}
