/**
 * The TCP ports of the Kafka listener. They are closed while the cluster is a standby, so that clients move to the primary: a Kafka client
 * returns to its bootstrap servers only when it cannot connect to any known broker.
 * An error code would not do: KafkaJS does not know REBOOTSTRAP_REQUIRED, and franz-go ignores it by default. Nor would accepting and
 * closing each connection, which franz-go takes for a wrong TLS setting.
 */
import {
  type ByteListener,
  type ByteNetwork,
  type ListenOptions,
  type Logger,
  messageOf,
  type NetworkAddress,
  type Timer,
  type Timers,
} from '@ottla/base';
import { reopenPortMs } from './limits.ts';

type Accept = Parameters<ByteNetwork['listen']>[1];

interface PortsPlatform {
  readonly bytes: ByteNetwork;
  readonly timers: Timers;
  readonly logger: Logger;
}

interface Port {
  /** The address, with the port number that was first bound. It must stay the same, because the cluster advertises it. */
  readonly options: ListenOptions;
  readonly accept: Accept;
  /** Undefined while the port is closed. */
  listener: ByteListener | undefined;
}

export class Ports {
  readonly #platform: PortsPlatform;
  readonly #ports: Port[] = [];
  #isOpen = true;
  #problem: string | undefined;
  #retry: Timer | undefined;
  /** The latest open or close operation; they run one after another. Never rejects. */
  #changed: Promise<void> = Promise.resolve();

  constructor(platform: PortsPlatform) {
    this.#platform = platform;
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Set while a port cannot be opened again. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Binds the port also while the ports are closed, so that a wrong address stops the start of the node. Throws a `NetworkError`. */
  async add(options: ListenOptions, accept: Accept): Promise<NetworkAddress> {
    const listener = await this.#platform.bytes.listen(options, accept);
    this.#ports.push({ options: { ...options, port: listener.address.port }, accept, listener });
    if (!this.#isOpen) await this.setOpen(false);
    return listener.address;
  }

  /** Opens or closes all ports. Never rejects: a port that another program has taken meanwhile is retried. */
  setOpen(isOpen: boolean): Promise<void> {
    this.#isOpen = isOpen;
    this.#changed = this.#changed.then(() => this.#apply());
    return this.#changed;
  }

  async #apply(): Promise<void> {
    this.#retry?.cancel();
    const results = await Promise.allSettled(this.#ports.map((port) => this.#applyTo(port)));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure === undefined) {
      this.#problem = undefined;
      return;
    }
    const reason = messageOf(failure.reason);
    if (this.#problem === undefined) this.#platform.logger.error('kafka.port.failed', { reason });
    this.#problem = `a Kafka port cannot be opened again: ${reason}`;
    this.#retry = this.#platform.timers.after(reopenPortMs, () => void this.setOpen(this.#isOpen));
  }

  async #applyTo(port: Port): Promise<void> {
    if (this.#isOpen) {
      port.listener ??= await this.#platform.bytes.listen(port.options, port.accept);
      return;
    }
    const { listener } = port;
    port.listener = undefined;
    await listener?.close();
  }
}
