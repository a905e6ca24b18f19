/**
 * An RPC network that can lose messages silently, in one direction or both, or delay them (in streams, those on the way
 * to the server). If a response in a stream was lost, the stream does not end successfully, because in a real
 * connection the end arrives after everything else.
 */
import {
  assert,
  type RpcChannel,
  type RpcChannelOptions,
  RpcError,
  type RpcMethod,
  type RpcNetwork,
  type RpcStream,
  type RpcStreamHandler,
  type Timer,
  type Timers,
  wait,
} from '@ottla/base';

/** The faults of a connection, and what was written to it. */
interface Wire {
  readonly isCut: () => boolean;
  readonly isResponseCut: () => boolean;
  readonly isWhole: () => boolean;
  readonly later: (write: () => boolean) => boolean;
  readonly written: () => void;
}

export class LossyRpc {
  /** Whether messages from one host to the other are lost. */
  isCut: (from: string, to: string) => boolean = () => false;
  /** The delay from one host to the other, in milliseconds. */
  delayMs: (from: string, to: string) => number = () => 0;
  /** If true, everything that follows a lost message in a stream is lost too, as in a real connection. */
  leavesNothingOut = false;
  /** The number of messages that clients wrote to streams, including lost ones, by the path of the method. */
  readonly written: Map<string, number> = new Map();
  readonly #network: RpcNetwork;
  readonly #timers: Timers | undefined;
  /** How often all connections were killed. Connections with a lower number are dead. */
  #killCount = 0;

  /** Delays require timers. */
  constructor(network: RpcNetwork, timers?: Timers) {
    this.#network = network;
    this.#timers = timers;
  }

  /** The network as this host sees it. */
  of(host: string): RpcNetwork {
    return {
      listen: (options, registrations) => this.#network.listen(options, registrations),
      channel: (options) => this.#lossy(this.#network.channel(options), host, options),
    };
  }

  /** Kills all current connections without telling either side: their messages are lost. New connections work. */
  killConnections(): void {
    this.#killCount += 1;
  }

  #writeAfterDelay(from: string, to: string, write: () => boolean): boolean {
    const delayMs = this.delayMs(from, to);
    if (delayMs === 0 || this.#timers === undefined) return write();
    this.#timers.after(delayMs, write);
    return true;
  }

  /**
   * Waits until the deadline, or until the channel considers the server lost. The caller does not know whether the
   * request or the response was lost.
   */
  #failAsLost(path: string, deadlineMs: number | undefined, silenceMsMax = Infinity): Promise<never> {
    const timers = this.#timers;
    assert(
      timers !== undefined && deadlineMs !== undefined,
      'a single call is lost only where there is time to wait for it',
    );
    const error =
      deadlineMs < silenceMsMax
        ? new RpcError('deadlineExceeded', `${path} had no response in time`)
        : silentError(silenceMsMax);
    return new Promise((_, reject) => {
      timers.after(Math.min(deadlineMs, silenceMsMax), () => reject(error));
    });
  }

  /**
   * Ends a stream whose connection has transferred nothing for too long, as keep-alive pings would. Returns a function
   * that stops this check.
   */
  #watchSilence(
    { isCut, isResponseCut }: Wire,
    silenceMsMax: number | undefined,
    silent: (error: RpcError) => void,
  ): () => void {
    const timers = this.#timers;
    if (timers === undefined || silenceMsMax === undefined) return () => undefined;
    let silentChecks = 0;
    let timer: Timer;
    const check = (): void => {
      silentChecks = isCut() || isResponseCut() ? silentChecks + 1 : 0;
      if (silentChecks < checksPerSilence) timer = timers.after(silenceMsMax / checksPerSilence, check);
      else silent(silentError(silenceMsMax));
    };
    timer = timers.after(silenceMsMax / checksPerSilence, check);
    return () => timer.cancel();
  }

  async #waitForDelay(from: string, to: string): Promise<void> {
    const delayMs = this.delayMs(from, to);
    const timers = this.#timers;
    if (delayMs > 0 && timers !== undefined) await wait(timers, delayMs);
  }

  #lossy(channel: RpcChannel, from: string, { host: to, silenceMsMax }: RpcChannelOptions): RpcChannel {
    const openedAfter = this.#killCount;
    const isDead = (): boolean => openedAfter < this.#killCount;
    const wire = ({ path }: RpcMethod<never, never>): Wire => ({
      isCut: () => this.isCut(from, to) || isDead(),
      isResponseCut: () => this.isCut(to, from) || isDead(),
      isWhole: () => this.leavesNothingOut,
      later: (write) => this.#writeAfterDelay(from, to, write),
      written: () => void this.written.set(path, (this.written.get(path) ?? 0) + 1),
    });
    return {
      unary: async (method, request, options) => {
        const { isCut, isResponseCut, written } = wire(method as RpcMethod<never, never>);
        const lost = (): Promise<never> => this.#failAsLost(method.path, options?.deadlineMs, silenceMsMax);
        written();
        if (isCut()) return await lost();
        await this.#waitForDelay(from, to);
        const response = await channel.unary(method, request, options);
        await this.#waitForDelay(to, from);
        return isResponseCut() ? await lost() : response;
      },
      close: () => channel.close(),
      open: (method, handler, options) => {
        const streamWire = wire(method as RpcMethod<never, never>);
        const stopSilenceWatch = this.#watchSilence(streamWire, silenceMsMax, (error) => {
          stream.abort(error);
          handler.failed(error);
        });
        const stream = channel.open(method, lossyResponses(handler, streamWire, stopSilenceWatch), options);
        return lossyStream(stream, streamWire, stopSilenceWatch);
      },
    };
  }
}

/** The writer to a stream that is cut off or slow does not notice it. */
function lossyStream<Message>(stream: RpcStream<Message>, wire: Wire, onEnd: () => void): RpcStream<Message> {
  let hasLost = false;
  return {
    write: (message, released) => {
      wire.written();
      const isCut = wire.isCut() || (hasLost && wire.isWhole());
      hasLost ||= isCut;
      return isCut || wire.later(() => stream.write(message, released));
    },
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    end: () => stream.end(),
    abort: (error) => {
      onEnd();
      stream.abort(error);
    },
  };
}

function lossyResponses<Message>(
  handler: RpcStreamHandler<Message>,
  wire: Wire,
  onEnd: () => void,
): RpcStreamHandler<Message> {
  let hasLost = false;
  return {
    message: (message) => {
      const isCut = wire.isResponseCut() || (hasLost && wire.isWhole());
      hasLost ||= isCut;
      if (!isCut) handler.message(message);
    },
    drained: () => handler.drained(),
    ended: () => {
      onEnd();
      if (hasLost || wire.isResponseCut()) handler.failed(new RpcError('unavailable', 'the connection was lost'));
      else handler.ended();
    },
    failed: (error) => {
      onEnd();
      handler.failed(error);
    },
  };
}

/** This many successive checks must find the connection cut. */
const checksPerSilence = 4;

function silentError(silenceMsMax: number): RpcError {
  return new RpcError('unavailable', `the node did not respond for ${silenceMsMax} ms`);
}
