/**
 * The health service needs no login, so a call of it gets memory for only one small request. The gRPC library has one
 * limit for all methods. If its internals differ from the tested ones, a test fails.
 */
import type { ServerInterceptor } from '@grpc/grpc-js';
import { healthService } from '../generated/health.ts';
import { healthRequestBytesMax } from '../limits.ts';

/** The internal parts of the library's call that are used. */
interface LibraryCall {
  /** An error of the decoder ends the call with `resourceExhausted`. */
  decoder: { write(bytes: Buffer): Buffer[] };
  /** Applies after decompression. */
  maxReceiveMessageSize: number;
}

const paths: ReadonlySet<string> = new Set([healthService.check.path, healthService.watch.path]);

export const limitHealthRequests = (({ path }: { readonly path: string }, call: LibraryCall): LibraryCall => {
  if (!paths.has(path)) return call;
  const { decoder } = call;
  let [bytes, count] = [0, 0];
  call.maxReceiveMessageSize = healthRequestBytesMax;
  call.decoder = {
    write: (part) => {
      bytes += part.length;
      const messages = bytes > healthRequestBytesMax ? undefined : decoder.write(part);
      count += messages?.length ?? 0;
      if (messages !== undefined && count <= 1) return messages;
      throw new Error(`A health call has one request of at most ${healthRequestBytesMax} bytes.`);
    },
  };
  return call;
}) as unknown as ServerInterceptor;
