/**
 * Reads responses into pooled memory, as `pooled-requests.ts` does with requests. The decoder belongs to the innermost of the library's calls,
 * which exists when the server's headers have arrived. If the library's internals differ from the tested ones, nothing is replaced, which works
 * but is slower.
 */
import type { ChannelInterface } from '@grpc/grpc-js';
import type { BufferPool } from '@ottla/base';
import { innermostCall } from './innermost-call.ts';
import { type MessageBufferRefs, PooledDecoder } from './pooled-requests.ts';

/** The state of the library's decoder between two messages. */
const noData = 0;

/** Replaces the decoder of an open call. Returns false if it has none yet, or has decoded a part of the next message. */
export function poolResponses(
  call: ReturnType<ChannelInterface['createCall']>,
  buffers: BufferPool,
  bufferRefs: MessageBufferRefs,
): boolean {
  const inner = innermostCall(call);
  const decoder = inner?.decoder;
  if (inner === undefined || decoder === undefined || decoder instanceof PooledDecoder) return false;
  const { maxReadMessageLength, readState } = decoder;
  if (typeof maxReadMessageLength !== 'number' || readState !== noData) return false;
  inner.decoder = new PooledDecoder(buffers, bufferRefs, maxReadMessageLength);
  return true;
}
