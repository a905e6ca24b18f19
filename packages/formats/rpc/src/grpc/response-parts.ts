/**
 * Sends a message without copying its parts. The gRPC library accepts only one contiguous buffer, which it copies
 * behind a header of five bytes. For a message in parts, an interceptor writes the header and the parts directly to the
 * HTTP/2 stream. If the library's internals differ from the tested ones, the parts are joined first, which works but is
 * slower.
 */
import { type ServerInterceptor, status } from '@grpc/grpc-js';
import { MessageParts } from '../stream/message-parts.ts';
import { headerOf } from './request-parts.ts';

type Sent = (error?: Error | null) => void;

/** The internal parts of the library's call that are used. A test checks that they exist. */
interface LibraryCall {
  readonly stream: { cork(): void; uncork(): void; write(bytes: Uint8Array, sent?: Sent): boolean };
  readonly maxSendMessageSize: number;
  checkCancelled(): boolean;
  maybeSendMetadata(): void;
  sendMessage(message: unknown, sent: () => void): void;
  sendStatus(outcome: { readonly code: status; readonly details: string; readonly metadata: null }): void;
}

/** Lets a call accept messages in parts, in addition to contiguous ones. */
export const acceptResponseParts = ((_method: unknown, call: LibraryCall): LibraryCall => {
  const sendWhole = call.sendMessage.bind(call);
  const isAsTested = hasTestedShape(call);
  call.sendMessage = (message, sent) => {
    if (!(message instanceof MessageParts)) sendWhole(message, sent);
    else if (isAsTested && fits(call, message)) sendInParts(call, message, sent);
    else sendWhole(Buffer.concat(message.parts, message.byteLength), sent);
  };
  return call;
}) as unknown as ServerInterceptor;

function hasTestedShape(call: Partial<LibraryCall>): boolean {
  return (
    typeof call.stream?.cork === 'function' &&
    typeof call.maxSendMessageSize === 'number' &&
    typeof call.checkCancelled === 'function' &&
    typeof call.maybeSendMetadata === 'function' &&
    typeof call.sendStatus === 'function'
  );
}

/** Whether the message is within the size limit. The library refuses a larger one. */
function fits({ maxSendMessageSize }: LibraryCall, { byteLength }: MessageParts): boolean {
  return maxSendMessageSize === -1 || byteLength <= maxSendMessageSize;
}

/** Sends a message like the library does, but without joining the header and the parts. */
function sendInParts(call: LibraryCall, message: MessageParts, sent: () => void): void {
  if (call.checkCancelled()) return;
  call.maybeSendMetadata();
  const { stream } = call;
  stream.cork();
  stream.write(headerOf(message.byteLength));
  for (const part of message.parts.slice(0, -1)) stream.write(part);
  stream.write(message.parts.at(-1) ?? Buffer.alloc(0), (error) => {
    if (error === undefined || error === null) sent();
    else call.sendStatus({ code: status.INTERNAL, details: `Error writing message: ${error.message}`, metadata: null });
  });
  stream.uncork();
}
