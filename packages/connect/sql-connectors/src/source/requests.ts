/** Serves the requests of `ottla connect snapshot`, one at a time. Their answers are positions, so a restart continues them. */
import type { SourcePosition } from '@ottla/connect';
import { fullName } from '../database.ts';
import { type Progress, Recopy, type RecopyParts } from './recopy.ts';
import type { Watch } from './watch.ts';

export class Requests {
  readonly #parts: RecopyParts;
  readonly #watch: Watch;
  readonly #store: (position: SourcePosition) => void;
  /** The id of the last request that was taken, by the name in it. */
  readonly #taken = new Map<string, string>();
  #running: { readonly asked: string; readonly recopy: Recopy; isCommitted: boolean } | undefined;
  /** The end of the log when the next request was seen. */
  #logEnd: bigint | undefined;

  constructor(parts: RecopyParts, watch: Watch, store: (position: SourcePosition) => void) {
    this.#parts = parts;
    this.#watch = watch;
    this.#store = store;
  }

  get isBusy(): boolean {
    return this.#running !== undefined;
  }

  /** Whether there is a request for `take`. It waits for the backlog of the log, whose older events would undo the copy. */
  async isNextDue(): Promise<boolean> {
    if (this.#running !== undefined || this.#next() === undefined) return false;
    this.#logEnd ??= await this.#parts.log.end();
    if (!this.#parts.log.hasReached(this.#logEnd)) return false;
    this.#logEnd = undefined;
    return true;
  }

  /** Returns what to call when the current batch is committed. The topic then has all keys that were published so far. */
  take(): (() => void) | undefined {
    const { table: asked, id } = this.#next() ?? {};
    if (asked === undefined || id === undefined) return undefined;
    this.#taken.set(asked, id);
    const stored = this.#context.position({ snapshot: asked }) as Progress | undefined;
    const progress: Progress = stored?.['id'] === id ? stored : { id, state: 'deleting', copied: 0, deleted: 0 };
    if (progress.state === 'done' || progress.state === 'refused') return undefined;
    const { tables } = this.#watch;
    const exact = tables.filter((table) => fullName(table) === asked);
    const [table, other] = exact.length > 0 ? exact : tables.filter(({ name }) => name === asked);
    if (table === undefined || other !== undefined) {
      const message = `${asked} is not one of the captured tables. Write it as SCHEMA.TABLE${tables[0] ? `, like ${fullName(tables[0])}` : ''}.`;
      this.#store({ partition: { snapshot: asked }, offset: { ...progress, state: 'refused', message } });
      return undefined;
    }
    const running = { asked, recopy: new Recopy(this.#parts, table, progress), isCommitted: false };
    this.#running = running;
    this.#store({ partition: { snapshot: asked }, offset: progress });
    return () => {
      running.isCommitted = true;
    };
  }

  /** Returns false if it had to wait. */
  async step(): Promise<boolean> {
    if (this.#running?.isCommitted !== true) return false;
    const { asked, recopy } = this.#running;
    const before = recopy.progress;
    const hasRead = await recopy.step();
    const { state, message } = recopy.progress;
    const unfinished = `${fullName(recopy.name)} is being copied again. Until that is done, its topic may differ from it.`;
    if (before['hasBegun'] !== true && state !== 'refused') this.#watch.setWarning(recopy.name, unfinished);
    // A warning that comes during the copy is about rows that it has passed, so it stays.
    if (state === 'done' && this.#watch.warningOf(recopy.name) === unfinished)
      this.#watch.setWarning(recopy.name, undefined);
    if (before.state === 'deleting' && state === 'copying' && typeof message === 'string')
      this.#watch.setWarning(recopy.name, message);
    recopy.progress = { ...recopy.progress, hasBegun: true };
    this.#store({ partition: { snapshot: asked }, offset: recopy.progress });
    if (state === 'done') this.#context.logger.info('table copied', { table: fullName(recopy.name) });
    if (state === 'done' || state === 'refused') await this.close();
    return hasRead;
  }

  async close(): Promise<void> {
    const recopy = this.#running?.recopy;
    this.#running = undefined;
    await recopy?.close();
  }

  get #context(): RecopyParts['context'] {
    return this.#parts.context;
  }

  #next(): { readonly table: string; readonly id: string } | undefined {
    return this.#context.snapshotRequests?.().find(({ table, id }) => this.#taken.get(table) !== id);
  }
}
