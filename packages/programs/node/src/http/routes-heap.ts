/**
 * Limits the garbage that V8 keeps in the process of the routes. By default, a wave of live readers leaves more garbage than they need
 * memory. But bulk reads and writes take 50% longer in a tight heap, so the heap is fully tight only while no other request is open.
 */
import { setFlagsFromString } from 'node:v8';
import type { RequestHead } from './link-functions.ts';

/** The paths of live readers: event streams, their CORS preflights, and their tokens. */
const liveReaderPaths = /^[^?]*\/key\/(events|tokens)\/?(\?|$)/;
/** From this number on, the old generation stays tight also beside other requests. */
const manyReaders = 500;
const quietMs = 5_000;

/** It changes the flags of the whole process. A young generation that has grown seldom shrinks, so create it before the routes are loaded. */
export class RoutesHeap {
  /** The ids of the open requests that are not of live pages. */
  readonly #otherRequests = new Set<number>();
  readonly #quietTimer = setTimeout(() => this.#tightenIfQuiet(), quietMs).unref();
  #flags = '';

  constructor() {
    this.#tightenIfQuiet();
  }

  requestBegan({ id, url }: RequestHead, liveReaders: number): void {
    if (liveReaderPaths.test(url)) return;
    this.#otherRequests.add(id);
    this.#setHeapFlags(false, liveReaders >= manyReaders);
  }

  requestEnded(id: number): void {
    if (this.#otherRequests.delete(id)) this.#quietTimer.refresh();
  }

  #tightenIfQuiet(): void {
    if (this.#otherRequests.size === 0) this.#setHeapFlags(true, true);
  }

  /** V8's defaults are a growth factor of 2 and a growing percent of 0. */
  #setHeapFlags(isYoungTight: boolean, isOldTight: boolean): void {
    const flags = `--semi-space-growth-factor=${isYoungTight ? 1 : 2} --heap-growing-percent=${isOldTight ? 30 : 0}`;
    if (flags !== this.#flags) setFlagsFromString(flags);
    this.#flags = flags;
  }
}
