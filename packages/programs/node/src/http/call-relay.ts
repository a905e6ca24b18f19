/** The node's end of the calls that the SDKs in the process of the HTTP routes make. It passes their messages on as bytes. */
import { RpcError, type RpcStream, type RpcStreamHandler } from '@ottla/base';
import { asRpcError } from '@ottla/rpc';
import type { CallsOnBehalf } from './calls-on-behalf.ts';
import { linkCallWindowBytes } from './limits.ts';
import type { Link } from './link.ts';
import type { CallFailure, CallFunctions, CallHead, RoutesFunctions } from './link-functions.ts';

interface RelayedCall {
  readonly stream: RpcStream<Uint8Array>;
  /** The writes that wait for room. */
  readonly blocked: (() => void)[];
}

export class CallRelay {
  readonly #openCalls = new Map<number, RelayedCall>();
  readonly #calls: CallsOnBehalf;
  readonly #link: Link<RoutesFunctions>;

  readonly functions: CallFunctions = {
    openCall: (id, head) => this.#openCall(id, head),
    writeCall: (id, bytes) => {
      const call = this.#openCalls.get(id);
      // Copy the bytes. They are a view of the link's whole batch, which a cached record would otherwise keep in memory.
      if (call === undefined || call.stream.write(new Uint8Array(bytes))) return undefined;
      return new Promise((resolve) => void call.blocked.push(resolve));
    },
    endCall: (id) => this.#openCalls.get(id)?.stream.end(),
    abortCall: (id) => this.#forget(id)?.stream.abort(new RpcError('cancelled', 'the client gave up the call')),
  };

  constructor(calls: CallsOnBehalf, link: Link<RoutesFunctions>) {
    this.#calls = calls;
    this.#link = link;
  }

  close(): void {
    for (const id of [...this.#openCalls.keys()]) this.functions.abortCall(id);
  }

  #openCall(id: number, head: CallHead): void {
    const blocked: RelayedCall['blocked'] = [];
    let unacknowledgedBytes = 0;
    const onAcknowledged = (bytes: number): void => {
      const wasFull = unacknowledgedBytes >= linkCallWindowBytes;
      unacknowledgedBytes -= bytes;
      if (wasFull && unacknowledgedBytes < linkCallWindowBytes) this.#openCalls.get(id)?.stream.resume();
    };
    const end = (error?: RpcError): void => {
      this.#forget(id);
      this.#link.tell('callEnded', id, error && failureOf(error));
    };
    const handler: RpcStreamHandler<Uint8Array> = {
      message: (bytes) => {
        const { length } = bytes;
        unacknowledgedBytes += length;
        if (unacknowledgedBytes >= linkCallWindowBytes) this.#openCalls.get(id)?.stream.pause();
        this.#link.ask('callMessage', id, bytes).then(
          () => onAcknowledged(length),
          () => this.functions.abortCall(id),
        );
      },
      drained: () => {
        for (const resolve of blocked.splice(0)) resolve();
      },
      ended: end,
      failed: end,
    };
    try {
      this.#openCalls.set(id, { stream: this.#calls.open(head, handler), blocked });
    } catch (error) {
      end(asRpcError(error));
    }
  }

  #forget(id: number): RelayedCall | undefined {
    const call = this.#openCalls.get(id);
    this.#openCalls.delete(id);
    for (const resolve of call?.blocked.splice(0) ?? []) resolve();
    return call;
  }
}

const failureOf = ({ code, message, kafkaCode, isUnprocessed }: RpcError): CallFailure => ({
  code,
  message,
  kafkaCode,
  isUnprocessed,
});
