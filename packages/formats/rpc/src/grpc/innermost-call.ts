/** The gRPC library wraps a client's call several times. The innermost call has the HTTP/2 stream. */
import type { ChannelInterface } from '@grpc/grpc-js';

/** Splits the chunks of a stream into messages. */
export interface Decoder {
  write(chunk: Buffer): Buffer[];
}

/** The internal parts of the library's calls that are used. Tests check that they exist. */
interface LibraryCall {
  readonly child?: LibraryCall | null;
  readonly underlyingCalls?: ReadonlyArray<{ readonly call: LibraryCall }>;
  readonly http2Stream?: { readonly id?: number };
  decoder?: { readonly maxReadMessageLength?: unknown; readonly readState?: unknown } & Decoder;
}

/** Undefined until the call has a connection. */
export function innermostCall(call: ReturnType<ChannelInterface['createCall']>): LibraryCall | undefined {
  let inner: LibraryCall | null | undefined = call as unknown as LibraryCall;
  while (inner !== undefined && inner !== null && inner.decoder === undefined)
    inner = inner.underlyingCalls?.at(-1)?.call ?? inner.child;
  return inner ?? undefined;
}
