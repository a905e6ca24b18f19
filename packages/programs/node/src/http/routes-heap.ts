/**
 * How much garbage V8 may keep in the process of the routes. By default, that is more after a wave of live readers than they need
 * themselves. But bulk reads and writes take half as much time again in a tight heap. So it is tight only while no such request can run.
 */
import { setFlagsFromString } from 'node:v8';
import type { RequestHead } from './link-functions.ts';

/** Streams, their preflights, and their tokens. */
const ofLivePages = /^[^?]*\/key\/(events|tokens)\/?(\?|$)/;
/** From this number on, the old generation stays tight also beside other requests. */
const manyReaders = 500;
const quietMs = 5_000;

/** It changes the flags of the whole process. A young generation that has grown seldom shrinks, so create it before the routes are loaded. */
export class RoutesHeap {
  /** The ids of the open requests that are not of live pages. */
  readonly #others = new Set<number>();
  readonly #quiet = setTimeout(() => this.#tightenIfQuiet(), quietMs).unref();
  #flags = '';

  constructor() {
    this.#tightenIfQuiet();
  }

  requestBegan({ id, url }: RequestHead, liveReaders: number): void {
    if (ofLivePages.test(url)) return;
    this.#others.add(id);
    this.#set(false, liveReaders >= manyReaders);
  }

  requestEnded(id: number): void {
    if (this.#others.delete(id)) this.#quiet.refresh();
  }

  #tightenIfQuiet(): void {
    if (this.#others.size === 0) this.#set(true, true);
  }

  /** 2 and 0 are the defaults of V8. */
  #set(isYoungTight: boolean, isOldTight: boolean): void {
    const flags = `--semi-space-growth-factor=${isYoungTight ? 1 : 2} --heap-growing-percent=${isOldTight ? 30 : 0}`;
    if (flags !== this.#flags) setFlagsFromString(flags);
    this.#flags = flags;
  }
}
