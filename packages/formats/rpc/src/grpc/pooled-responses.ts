/**
 * Replaces the decoder of responses, for example to read them into pooled memory. The decoder belongs to the innermost of the library's calls,
 * which exists when the server's headers have arrived. If the library's internals differ from the tested ones, nothing is replaced, which works
 * but is slower.
 */
import type { ChannelInterface } from '@grpc/grpc-js';
import { type Decoder, innermostCall } from './innermost-call.ts';

/** The state of the library's decoder between two messages. */
const noData = 0;

/** Replaces the decoder of an open call. Returns false if it has none yet, or has decoded a part of the next message. */
export function replaceDecoder(
  call: ReturnType<ChannelInterface['createCall']>,
  create: (messageBytesMax: number) => Decoder,
): boolean {
  const inner = innermostCall(call);
  const decoder = inner?.decoder;
  if (inner === undefined || decoder === undefined) return false;
  const { maxReadMessageLength, readState } = decoder;
  if (typeof maxReadMessageLength !== 'number' || readState !== noData) return false;
  inner.decoder = create(maxReadMessageLength);
  return true;
}
