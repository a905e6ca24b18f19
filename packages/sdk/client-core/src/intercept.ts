/**
 * Lets a part of the client add gRPC metadata to the calls of a channel, and see how each call goes. For example, the login adds the
 * `authorization` header, and turns the refusal of an expired token into an error that callers retry.
 */
import type { RpcCallOptions, RpcChannel, RpcError, RpcStreamHandler } from '@ottla/base';
import { asRpcError } from '@ottla/rpc';
import { unaryAttemptsMax } from './limits.ts';

/** Called when a call starts. It returns undefined if it has no interest in this call. */
export type Interceptor = (call: InterceptedCall) => CallHooks | undefined;

export interface InterceptedCall {
  /** The method, such as `/ottla.v1.Cluster/GetMetadata`. */
  readonly path: string;
  readonly options: RpcCallOptions;
  readonly isUnary: boolean;
}

/** Each hook runs before the caller hears of the event. */
export interface CallHooks {
  readonly metadata?: Readonly<Record<string, string>>;
  /** Gets the first response only, so an interceptor costs nothing for the other messages of a stream. */
  responded?(response: unknown): void;
  /** Returns the error for the next interceptor, and finally for the caller. */
  failed?(error: RpcError): RpcError;
  /** A stream has ended with success. */
  ended?(): void;
  /** Whether to send a failed unary call again. Return true only if the node has not started it. */
  shouldRepeat?(error: RpcError): Promise<boolean>;
}

/** The same channel, whose calls pass the interceptors in this order. */
export function intercept(channel: RpcChannel, ...interceptors: readonly Interceptor[]): RpcChannel {
  const start = (call: InterceptedCall): CallHooks[] => interceptors.flatMap((interceptor) => interceptor(call) ?? []);
  return {
    unary: async (method, request, options = {}) => {
      for (let attempt = 1; ; attempt += 1) {
        const hooks = start({ path: method.path, options, isUnary: true });
        try {
          const response = await channel.unary(method, request, withMetadata(options, hooks));
          for (const hook of hooks) hook.responded?.(response);
          return response;
        } catch (thrown) {
          const error = reportFailure(asRpcError(thrown), hooks);
          if (attempt === unaryAttemptsMax || !(await shouldRepeat(error, hooks))) throw error;
        }
      }
    },
    open: (method, handler, options = {}) => {
      const hooks = start({ path: method.path, options, isUnary: false });
      return channel.open(method, withHooks(handler, hooks), withMetadata(options, hooks));
    },
    close: () => channel.close(),
  };
}

function withMetadata(options: RpcCallOptions, hooks: readonly CallHooks[]): RpcCallOptions {
  const added = hooks.flatMap(({ metadata = {} }) => Object.entries(metadata));
  return added.length === 0 ? options : { ...options, metadata: new Map([...(options.metadata ?? []), ...added]) };
}

function withHooks<Response>(
  handler: RpcStreamHandler<Response>,
  hooks: readonly CallHooks[],
): RpcStreamHandler<Response> {
  let isFirst = true;
  return {
    message: (message, bufferRef) => {
      if (isFirst) for (const hook of hooks) hook.responded?.(message);
      isFirst = false;
      handler.message(message, bufferRef);
    },
    drained: () => handler.drained(),
    ended: () => {
      for (const hook of hooks) hook.ended?.();
      handler.ended();
    },
    failed: (error) => handler.failed(reportFailure(error, hooks)),
  };
}

function reportFailure(error: RpcError, hooks: readonly CallHooks[]): RpcError {
  return hooks.reduce((current, hook) => hook.failed?.(current) ?? current, error);
}

async function shouldRepeat(error: RpcError, hooks: readonly CallHooks[]): Promise<boolean> {
  for (const hook of hooks) if (await hook.shouldRepeat?.(error)) return true;
  return false;
}
