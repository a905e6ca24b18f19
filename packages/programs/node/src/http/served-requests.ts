/** The open requests in the process of the routes. A response waits here until the node asks for its next part. */
import type { HttpRoutes, Incoming, PulledBody } from '@ottla/http';
import { httpPartBytesMax } from './limits.ts';
import type { Link } from './link.ts';
import type { BodyPart, NodeFunctions, RequestHead, ResponseHead } from './link-functions.ts';

type Reader = ReadableStreamDefaultReader<Uint8Array>;

interface Served {
  readonly ending: AbortController;
  reader: Reader | undefined;
  /** The read that follows `unsent`. */
  next: ReturnType<Reader['read']> | undefined;
  unsent: Uint8Array;
  /** The size of the piece that `unsent` is the rest of. */
  heldBytes: number;
  isComplete: boolean;
}

const noBytes = new Uint8Array(0);

export class ServedRequests {
  readonly #link: Link<NodeFunctions>;
  /** The requests with an ordinary response, least recently read first. They are ended in this order when memory runs short. */
  readonly #openRequests = new Map<number, Served>();
  /** The responses of live readers, which bound their own memory. A request is in only one of the two maps. */
  readonly #liveBodies = new Map<number, PulledBody>();
  readonly #unsentBytesMax: number;
  #heldBytes = 0;

  constructor(link: Link<NodeFunctions>, unsentBytesMax: number) {
    this.#unsentBytesMax = unsentBytesMax;
    this.#link = link;
  }

  get liveReaders(): number {
    return this.#liveBodies.size;
  }

  async respond(head: RequestHead, routes: HttpRoutes): Promise<ResponseHead> {
    const { id, method, url } = head;
    const ending = new AbortController();
    const served: Served = {
      ending,
      reader: undefined,
      next: undefined,
      unsent: noBytes,
      heldBytes: 0,
      isComplete: false,
    };
    this.#openRequests.set(id, served);
    const respondWith = (body: PulledBody): void => {
      if (this.#openRequests.delete(id)) this.#liveBodies.set(id, body);
      else body.end();
    };
    const incoming: Incoming = { ended: ending.signal, iterator: () => this.#bodyOf(id), respondWith, ...head };
    const response = await routes.handle(method, url, incoming);
    served.reader = response.body?.getReader();
    served.isComplete = served.reader === undefined;
    if (ending.signal.aborted) cancel(served);
    const first = await this.read(id);
    const headers = [...response.headers];
    if (served.isComplete && served.reader !== undefined)
      headers.push(['content-length', String(first.bytes.length + served.unsent.length)]);
    return { status: response.status, headers, ...first };
  }

  read(id: number): Promise<BodyPart> {
    return this.#liveBodies.get(id)?.read() ?? this.#readStream(id);
  }

  async #readStream(id: number): Promise<BodyPart> {
    const served = this.#openRequests.get(id);
    if (served === undefined) throw new Error('the request has ended');
    this.#openRequests.delete(id);
    this.#openRequests.set(id, served);
    if (served.unsent.length === 0 && served.reader !== undefined) await this.#refill(served, served.reader);
    if (served.ending.signal.aborted) throw new Error('the request has ended');
    const bytes = served.unsent.subarray(0, httpPartBytesMax);
    served.unsent = served.unsent.subarray(bytes.length);
    if (served.unsent.length === 0) this.#setUnsent(served, noBytes);
    return { bytes, isLast: served.isComplete && served.unsent.length === 0 };
  }

  end(id: number): void {
    this.#liveBodies.get(id)?.end();
    this.#liveBodies.delete(id);
    const served = this.#openRequests.get(id);
    this.#openRequests.delete(id);
    if (served === undefined) return;
    this.#setUnsent(served, noBytes);
    served.ending.abort(null);
    cancel(served);
  }

  /** Reads one piece ahead, so that a response of one piece gets its length. */
  async #refill(served: Served, reader: Reader): Promise<void> {
    const { value = noBytes, done } = await (served.next ?? reader.read());
    if (served.ending.signal.aborted) return;
    this.#setUnsent(served, value);
    for (const [id, { heldBytes }] of this.#openRequests) {
      if (this.#heldBytes <= Math.max(this.#unsentBytesMax, value.length)) break;
      if (heldBytes > 0 && this.#openRequests.get(id) !== served) this.end(id);
    }
    served.next = reader.read();
    const atOnce = new Promise<undefined>((resolve) => void setImmediate(() => resolve(undefined)));
    served.isComplete = done || (await Promise.race([served.next, atOnce]))?.done === true;
  }

  #setUnsent(served: Served, piece: Uint8Array): void {
    this.#heldBytes += piece.length - served.heldBytes;
    served.heldBytes = piece.length;
    served.unsent = piece;
  }

  async *#bodyOf(id: number): AsyncGenerator<Uint8Array> {
    for (let isLast = false; !isLast;) {
      const part = await this.#link.ask('readRequest', id);
      isLast = part.isLast;
      // A copy, because the bytes are a part of their batch.
      yield new Uint8Array(part.bytes);
    }
  }
}

function cancel({ reader, isComplete }: Served): void {
  // Nobody is left who could be told about a failure.
  if (!isComplete) reader?.cancel().catch(() => undefined);
}
