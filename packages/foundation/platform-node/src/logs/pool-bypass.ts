/**
 * `fs.write` that also works while a hung disk blocks all threads of Node's pool. Otherwise the line that names the disk would wait for the
 * disk. A synchronous write is no way out, because the log may be a file on that disk.
 *
 * A write in the pool cannot be taken back. So the lines of the one that was blocked appear a second time when the disk responds.
 */
import fs from 'node:fs';
import { Worker } from 'node:worker_threads';
import { logPoolWaitMsMax } from '../limits.ts';

type Done = (error: Error | null, written: number) => void;

const program = `
const { parentPort } = require('node:worker_threads');
parentPort.on('message', ({ descriptor, bytes }) => {
  try {
    parentPort.postMessage({ written: require('node:fs').writeSync(descriptor, bytes) });
  } catch ({ code }) {
    parentPort.postMessage({ written: 0, code });
  }
});`;

/** Takes one write at a time. */
export class PoolBypass {
  #isBlocked = false;
  #worker: Worker | undefined;
  /** The callback of the write that the worker has. */
  #done: Done | undefined;

  /** Writes in the pool. If the pool turns out to be blocked, this write and the later ones go to a worker thread until it recovers. */
  write(descriptor: number, bytes: Uint8Array, done: Done): void {
    if (this.#isBlocked) {
      this.#writeInWorker(descriptor, bytes, done);
      return;
    }
    void this.#worker?.terminate();
    this.#worker = undefined;
    const cancel = whenPoolIsBlocked(descriptor, () => {
      this.#isBlocked = true;
      this.#writeInWorker(descriptor, bytes, done);
    });
    fs.write(descriptor, bytes, (error, written) => {
      cancel();
      if (this.#isBlocked) this.#isBlocked = false;
      else done(error, written);
    });
  }

  #writeInWorker(descriptor: number, bytes: Uint8Array, done: Done): void {
    this.#done = done;
    this.#worker ??= this.#startWorker();
    this.#worker.postMessage({ descriptor, bytes }, []);
  }

  #startWorker(): Worker {
    // Flags such as `--import` would load modules in the pool.
    const worker = new Worker(program, { eval: true, execArgv: [], env: {} });
    worker.on('message', ({ written, code }: { readonly written: number; readonly code?: string }) => {
      this.#finish(code === undefined ? null : Object.assign(new Error(code), { code }), written);
    });
    worker.on('error', (error: Error) => {
      this.#worker = undefined;
      this.#finish(error, 0);
    });
    worker.unref();
    return worker;
  }

  #finish(error: Error | null, written: number): void {
    const done = this.#done;
    this.#done = undefined;
    done?.(error, written);
  }
}

/** A write also takes long if nobody reads the pipe. Then the pool still completes another call. Returns a function that ends the watch. */
function whenPoolIsBlocked(descriptor: number, blocked: () => void): () => void {
  let timer = setTimeout(() => {
    timer = setTimeout(blocked, logPoolWaitMsMax).unref();
    fs.fstat(descriptor, () => clearTimeout(timer));
  }, logPoolWaitMsMax).unref();
  return () => clearTimeout(timer);
}
