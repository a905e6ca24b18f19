/** Runs asynchronous tasks one after another. A failed task does not stop the next one. */
export class SerialQueue {
  /** Settles when the task that was queued last has ended. Undefined while nothing runs. */
  #last: Promise<unknown> | undefined;

  get isIdle(): boolean {
    return this.#last === undefined;
  }

  /** Runs `work` when all earlier tasks have ended. */
  run<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = (this.#last ?? Promise.resolve()).then(work);
    const ended = (): void => {
      if (this.#last === last) this.#last = undefined;
    };
    // The caller of `run` handles the error; here only the end of the task matters.
    const last: Promise<void> = result.then(ended, ended);
    this.#last = last;
    return result;
  }
}

/** A `SerialQueue` for each key that has tasks. */
export class SerialQueues<Key> {
  readonly #queues = new Map<Key, SerialQueue>();

  /** Whether a task of this key runs or waits. */
  has(key: Key): boolean {
    return this.#queues.has(key);
  }

  keys(): Iterable<Key> {
    return this.#queues.keys();
  }

  /** Runs `work` when all earlier tasks of this key have ended. */
  async run<Result>(key: Key, work: () => Promise<Result>): Promise<Result> {
    const queue = this.#queues.getOrInsertComputed(key, () => new SerialQueue());
    try {
      return await queue.run(work);
    } finally {
      if (queue.isIdle && this.#queues.get(key) === queue) this.#queues.delete(key);
    }
  }
}

/**
 * Runs `work` for all items, at most `parallel` at a time. After an error it waits for the running calls and then
 * rejects with the first error.
 */
export async function forEachParallel<Item>(
  items: Iterable<Item>,
  parallel: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const iterator = items[Symbol.iterator]();
  const worker = async (): Promise<void> => {
    for (let next = iterator.next(); next.done !== true; next = iterator.next()) await work(next.value);
  };
  const ends = await Promise.allSettled(Array.from({ length: parallel }, worker));
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
}
