/**
 * Reads responses into pooled memory, as `pooled-requests.ts` does with requests. The decoder belongs to the innermost of the library's calls,
 * which exists when the server's headers have arrived. If the library's internals differ from the tested ones, nothing is replaced, which works
 * but is slower.
 */
import type { ChannelInterface } from '@grpc/grpc-js';
import type { BufferPool } from '@ottla/base';
import { type MessageBufferRefs, PooledDecoder } from './pooled-requests.ts';

/** The internal parts of the library's calls that are used. A test checks that they exist. */
interface LibraryCall {
  readonly child?: LibraryCall | null;
  readonly underlyingCalls?: ReadonlyArray<{ readonly call: LibraryCall }>;
  decoder?: { readonly maxReadMessageLength?: unknown; readonly readState?: unknown } | PooledDecoder;
}

/** The state of the library's decoder between two messages. */
const noData = 0;

/** Replaces the decoder of an open call. Returns false if it has none yet, or has decoded a part of the next message. */
export function poolResponses(
  call: ReturnType<ChannelInterface['createCall']>,
  buffers: BufferPool,
  bufferRefs: MessageBufferRefs,
): boolean {
  let inner: LibraryCall | null | undefined = call as unknown as LibraryCall;
  while (inner !== undefined && inner !== null && inner.decoder === undefined)
    inner = inner.underlyingCalls?.at(-1)?.call ?? inner.child;
  const decoder = inner?.decoder;
  if (inner === undefined || inner === null || decoder === undefined || decoder instanceof PooledDecoder) return false;
  const { maxReadMessageLength, readState } = decoder;
  if (typeof maxReadMessageLength !== 'number' || readState !== noData) return false;
  inner.decoder = new PooledDecoder(buffers, bufferRefs, maxReadMessageLength);
  return true;
}
