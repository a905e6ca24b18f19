/** Sends one request through a channel's streams, and returns the response as a promise. */
import { onAbort, type RpcCallOptions, type RpcChannel, RpcError, type RpcMethod } from '@ottla/base';

/** Rejects with an `RpcError`: the server's status, or `internal` if the server did not send exactly one response. */
export function unaryCall<Request, Response>(
  channel: Pick<RpcChannel, 'open'>,
  method: RpcMethod<Request, Response>,
  request: Request,
  { signal, ...options }: RpcCallOptions,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted === true) throw cancelled(method.path);
    let forgetSignal = (): void => undefined;
    const fail = (error: RpcError): void => {
      forgetSignal();
      reject(error);
    };
    let responseCount = 0;
    let result: Response;
    const stream = channel.open(
      method,
      {
        message: (response) => {
          responseCount += 1;
          result = response;
        },
        drained: () => undefined,
        ended: () => {
          forgetSignal();
          if (responseCount === 1) resolve(result);
          else reject(new RpcError('internal', `${method.path} received ${responseCount} responses instead of one`));
        },
        failed: fail,
      },
      options,
    );
    try {
      stream.write(request);
      stream.end();
    } catch (thrown) {
      stream.abort(new RpcError('cancelled', `the request of ${method.path} could not be encoded`));
      throw thrown;
    }
    if (signal === undefined) return;
    forgetSignal = onAbort(signal, () => {
      const error = cancelled(method.path);
      stream.abort(error);
      fail(error);
    });
  });
}

function cancelled(path: string): RpcError {
  return new RpcError('cancelled', `${path} was cancelled, because its client was closed`);
}
