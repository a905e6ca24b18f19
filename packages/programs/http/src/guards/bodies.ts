/** Reads the bodies of requests, within the limits for one and for all. */
import type { HttpBindings } from '@hono/node-server';
import { HttpError } from '../http-error.ts';
import { httpBodiesBytesMax, httpBodyBytesMax } from '../limits.ts';

type Incoming = HttpBindings['incoming'];

/** The rest of a refused body is not read, so its connection cannot carry another request. */
const closing = { headers: { connection: 'close' } };

export function hasBody({ headers }: Incoming): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
}

export class Bodies {
  #heldBytes = 0;

  /** The body counts as held until `use` has ended. */
  async with(request: Incoming, use: (body: Uint8Array) => Promise<void>): Promise<void> {
    const encoding = request.headers['content-encoding'] ?? 'identity';
    if (encoding !== 'identity') throw new HttpError(415, 'the body is compressed; send it as it is', closing);
    checkSize(Number(request.headers['content-length'] ?? 0));
    const parts: Buffer[] = [];
    let bytes = 0;
    try {
      for await (const part of partsOf(request)) {
        parts.push(part);
        bytes += part.length;
        this.#heldBytes += part.length;
        checkSize(bytes);
        if (this.#heldBytes > httpBodiesBytesMax)
          throw new HttpError(503, 'the node has too many requests with large bodies; try again', closing);
      }
      await use(Buffer.concat(parts.splice(0)));
    } finally {
      this.#heldBytes -= bytes;
    }
  }
}

/** Leaves the connection open if the reader stops, because the refusal needs it. */
async function* partsOf(request: Incoming): AsyncGenerator<Buffer> {
  try {
    yield* request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  } catch {
    throw new HttpError(400, 'the connection ended within the body');
  }
}

function checkSize(bytes: number): void {
  if (bytes > httpBodyBytesMax)
    throw new HttpError(413, `the body has more than ${httpBodyBytesMax} bytes; send smaller requests`, closing);
}
