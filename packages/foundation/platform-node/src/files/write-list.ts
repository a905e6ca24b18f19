/**
 * A list of writes that Linux performs in one system call (`io_submit`), through the optional package `koffi`. For files that
 * use the page cache, the call itself does the writes, one after the other. So it runs in the thread pool.
 */
import { assert } from '@ottla/base';
import { writeListChunksMax, writeListWritesMax } from '../limits.ts';
import { type Koffi, linuxCalls, loadKoffi } from './linux-calls.ts';

/** One write. Its memory must stay unchanged until the list has ended. */
export interface ListedWrite {
  readonly descriptor: number;
  readonly chunks: readonly Uint8Array[];
  readonly position: number;
}

/** Performs one list at a time. */
export interface WriteList {
  /** Calls `ended` with the bytes that each write has written: 0 if it was not tried, a negative `errno` if it has failed. */
  run(writes: readonly ListedWrite[], ended: (counts: readonly number[]) => void): void;
}

const callNumbers = {
  x64: { setup: 206, submit: 209, getEvents: 208 },
  arm64: { setup: 0, submit: 2, getEvents: 4 },
};
/** Sizes of, and positions in `struct iocb`, `struct iovec` and `struct io_event`, in words of 32 bits. */
const request = { words: 16, data: 0, opcode: 4, descriptor: 5, vectors: 6, count: 8, position: 10 };
const vector = { words: 4, address: 0, length: 2 };
const event = { words: 8, data: 0, result: 4 };
/** `IOCB_CMD_PWRITEV`. */
const writeVectors = 8;

/** Undefined if the system lacks the calls, refuses them, or has reached `fs.aio-max-nr`. */
export function createWriteList(): WriteList | undefined {
  if (typeof linuxCalls() === 'string') return undefined;
  const list = new LinuxWriteList(loadKoffi());
  return list.open() ? list : undefined;
}

class LinuxWriteList implements WriteList {
  readonly #koffi: Koffi;
  readonly #syscall: (call: number, ...parameters: number[]) => number;
  readonly #syscallForPool: ReturnType<ReturnType<Koffi['load']>['func']>;
  readonly #numbers = process.arch === 'x64' ? callNumbers.x64 : callNumbers.arm64;
  /** The memory of an `ArrayBuffer` does not move. */
  readonly #addresses = new WeakMap<ArrayBufferLike, number>();
  readonly #requests = new Uint32Array(writeListWritesMax * request.words);
  readonly #pointers = new Uint32Array(writeListWritesMax * 2);
  readonly #vectors = new Uint32Array(writeListChunksMax * vector.words);
  readonly #events = new Int32Array(writeListWritesMax * event.words);
  readonly #noTime = new Uint32Array(4);
  #context = 0;
  /** Keeps the memory of the running writes alive, because the kernel has only its addresses. */
  #running: readonly ListedWrite[] = [];

  constructor(koffi: Koffi) {
    this.#koffi = koffi;
    const libc = koffi.load('libc.so.6');
    const syscall = libc.func('long syscall(long, ...)');
    this.#syscall = (call, ...parameters) => syscall(call, ...parameters.flatMap((value) => ['long', value]));
    // koffi cannot call a variadic function in the thread pool, and libc has no other function for `io_submit`. On Linux, x64 and arm64
    // pass variadic integers in the same registers as fixed ones. x64 also needs the number of vector arguments in `al`, which koffi sets
    // in every call. Check this before you add a processor to `callNumbers`.
    this.#syscallForPool = libc.func('long syscall(long, long, long, long, long, long)');
  }

  open(): boolean {
    const context = new Uint32Array(2);
    if (this.#syscall(this.#numbers.setup, writeListWritesMax, this.#addressOf(context)) !== 0) return false;
    this.#context = (context[0] ?? 0) + (context[1] ?? 0) * 2 ** 32;
    const first = this.#addressOf(this.#requests);
    for (let index = 0; index < writeListWritesMax; index += 1)
      setLong(this.#pointers, 2 * index, first + 4 * request.words * index);
    const isExact = Number.isSafeInteger(this.#context) && Number.isSafeInteger(first);
    return isExact && this.#takeEvents() === 0;
  }

  /** Submits the writes in the thread pool, and then collects their results until all that were accepted have ended. */
  run(writes: readonly ListedWrite[], ended: (counts: readonly number[]) => void): void {
    assert(this.#running.length === 0 && writes.length <= writeListWritesMax, 'a list has room for its writes');
    this.#running = writes;
    this.#encode(writes);
    const counts = writes.map(() => 0);
    let missing = 0;
    const collect = (found: number): void => {
      for (let at = 0; at < found * event.words; at += event.words)
        counts[this.#events[at + event.data] ?? 0] = this.#events[at + event.result] ?? 0;
      // A wait fails only if a signal interrupts it.
      missing -= Math.max(0, found);
      if (missing > 0) this.#inPool(this.#numbers.getEvents, [1, missing, this.#addressOf(this.#events)], collect);
      else {
        this.#running = [];
        ended(counts);
      }
    };
    this.#inPool(this.#numbers.submit, [writes.length, this.#addressOf(this.#pointers), 0], (begun) => {
      missing = Math.max(0, begun);
      collect(this.#takeEvents());
    });
  }

  #encode(writes: readonly ListedWrite[]): void {
    const requests = this.#requests;
    const vectors = this.#vectors;
    const firstVector = this.#addressOf(vectors);
    let vectorAt = 0;
    for (let index = 0; index < writes.length; index += 1) {
      const { descriptor, chunks, position } = writes[index] as ListedWrite;
      assert(vectorAt + chunks.length * vector.words <= vectors.length, 'a list has room for its chunks');
      const at = index * request.words;
      requests[at + request.data] = index;
      requests[at + request.opcode] = writeVectors;
      requests[at + request.descriptor] = descriptor;
      requests[at + request.count] = chunks.length;
      setLong(requests, at + request.vectors, firstVector + 4 * vectorAt);
      setLong(requests, at + request.position, position);
      for (const chunk of chunks) {
        setLong(vectors, vectorAt + vector.address, chunk.length === 0 ? 0 : this.#addressOf(chunk));
        vectors[vectorAt + vector.length] = chunk.length;
        vectorAt += vector.words;
      }
    }
  }

  /** Reads the results that are there, without a wait. Returns their number, or -1. */
  #takeEvents(): number {
    const [events, noTime] = [this.#addressOf(this.#events), this.#addressOf(this.#noTime)];
    return this.#syscall(this.#numbers.getEvents, this.#context, 0, writeListWritesMax, events, noTime);
  }

  #inPool(call: number, parameters: readonly [number, number, number], ended: (result: number) => void): void {
    this.#syscallForPool.async(call, this.#context, ...parameters, 0, (error, result) =>
      ended(error === null ? result : -1),
    );
  }

  #addressOf({ buffer, byteOffset }: ArrayBufferView): number {
    let address = this.#addresses.get(buffer);
    if (address === undefined) {
      address = Number(this.#koffi.address(buffer));
      this.#addresses.set(buffer, address);
    }
    return address + byteOffset;
  }
}

function setLong(words: Uint32Array, at: number, value: number): void {
  words[at] = value;
  words[at + 1] = value / 2 ** 32;
}
