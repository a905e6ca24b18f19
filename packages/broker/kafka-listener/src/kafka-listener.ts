import type { Admission } from '@ottla/admission';
import {
  alignedTimers,
  type BufferPool,
  type ByteConnection,
  type ByteNetwork,
  type Clock,
  type Logger,
  type NetworkAddress,
  type Timer,
  type Timers,
} from '@ottla/base';
import type { BrokerMetrics } from '@ottla/services';
import type { CloseReason, ConnectionParts } from './connection/connection-parts.ts';
import { KafkaConnection } from './connection/kafka-connection.ts';
import { describeFrame, dispatch } from './dispatch.ts';
import type { KafkaListenerAddress, KafkaListenerParts } from './handlers/handler.ts';
import { LargeRequests } from './large-requests.ts';
import { connectionSweepMs } from './limits.ts';
import { ListenerMetrics } from './listener-metrics.ts';
import { Ports } from './ports.ts';

export interface KafkaListenerOptions {
  readonly platform: {
    readonly bytes: ByteNetwork;
    readonly buffers: BufferPool;
    readonly clock: Clock;
    readonly timers: Timers;
    readonly logger: Logger;
  };
  readonly admission: Admission;
  readonly metrics: Pick<BrokerMetrics, 'requests' | 'refusals'>;
  readonly parts: KafkaListenerParts;
  readonly requestBytesMax: number;
  /** Memory for the decoded objects of large requests, in bytes. */
  readonly requestObjectBytesMax: number;
  readonly idleMsMax: number;
}

/**
 * The Kafka protocol on one or several addresses. It accepts connections within common limits, and closes idle and slow
 * ones.
 */
export class KafkaListener {
  readonly #options: KafkaListenerOptions;
  readonly #metrics: ListenerMetrics;
  readonly #connections = new Set<KafkaConnection>();
  readonly #largeRequests: LargeRequests;
  readonly #ports: Ports;
  #isStopping = false;
  #sweep: Timer | undefined;
  #onLastConnectionClosed: (() => void) | undefined;

  constructor(options: KafkaListenerOptions) {
    this.#options = options;
    this.#metrics = new ListenerMetrics(options.metrics);
    this.#ports = new Ports(options.platform);
    this.#largeRequests = new LargeRequests(options.platform, options.requestObjectBytesMax);
  }

  /** The parts of the connections to one address. */
  #connectionParts(address: KafkaListenerAddress | undefined): ConnectionParts<KafkaConnection> {
    const { platform, admission, parts, requestBytesMax: frameBytesMax, idleMsMax } = this.#options;
    const { clock, timers, buffers } = platform;
    const dispatchParts = {
      listener: { ...parts, ...address },
      quotas: admission.quotas,
      nowMs: () => clock.monotonicMs(),
      metrics: this.#metrics,
      largeRequests: this.#largeRequests,
    };
    return {
      clock,
      timers,
      buffers,
      admission,
      securityProtocol: address?.securityProtocol ?? 'PLAINTEXT',
      frameBytesMax,
      idleMsMax,
      serve: (connection, frame, pending) => {
        this.#metrics.received(frame.length);
        dispatch(dispatchParts, connection, frame, pending);
      },
      describe: describeFrame,
      gone: (connection, reason, detail) => this.#gone(connection, reason, detail),
    };
  }

  get connections(): ReadonlySet<KafkaConnection> {
    return this.#connections;
  }

  /**
   * Listens on a port, possibly in addition to others, and returns the bound address. Throws a `NetworkError` if that
   * fails.
   */
  async listen(host: string, port: number, address?: KafkaListenerAddress): Promise<NetworkAddress> {
    const parts = this.#connectionParts(address);
    const bound = await this.#ports.add({ host, port, tls: address?.tls }, (bytes) => this.#accept(bytes, parts));
    if (this.#sweep === undefined) this.#sweepLater();
    return bound;
  }

  /** Set while a port cannot be opened again. */
  get problem(): string | undefined {
    return this.#ports.problem;
  }

  /**
   * Closes all connections and ports while this cluster is a standby, so that clients go to the primary. An undefined reason reopens them.
   */
  sendClientsAway(reason: string | undefined): void {
    const isOpen = reason === undefined;
    if (this.#isStopping || isOpen === this.#ports.isOpen) return;
    const { logger } = this.#options.platform;
    void this.#ports.setOpen(isOpen);
    if (isOpen) {
      logger.info('kafka.ports.opened', {});
      return;
    }
    const advice = 'point the bootstrap name of Kafka clients to the primary';
    logger.info('kafka.ports.closed', { reason, advice, connections: this.#connections.size });
    for (const connection of [...this.#connections]) connection.close('siteClosed');
  }

  /** Stops accepting connections. Requests in flight have `graceMs` to complete; then the rest is dropped. */
  async close(graceMs: number): Promise<void> {
    this.#sweep?.cancel();
    this.#sweep = undefined;
    this.#isStopping = true;
    await this.#ports.setOpen(false);
    if (this.#connections.size > 0) await this.#finishAll(graceMs);
    for (const connection of [...this.#connections]) connection.close('stopping');
  }

  #finishAll(graceMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#options.platform.timers.after(graceMs, resolve);
      this.#onLastConnectionClosed = () => {
        timer.cancel();
        resolve();
      };
      for (const connection of [...this.#connections]) connection.finish();
    });
  }

  #accept(bytes: ByteConnection, parts: ConnectionParts<KafkaConnection>): KafkaConnection | RefusedConnection {
    const { admission, platform } = this.#options;
    const { host } = bytes.remote;
    // The ports close asynchronously, so a connection can still arrive after they were told to close.
    if (!this.#ports.isOpen) {
      bytes.destroy();
      return refusedConnection;
    }
    if (admission.openCalls.refusal !== undefined) {
      this.#options.metrics.refusals.connectionRefused('kafka', 'diskHung');
      bytes.destroy();
      return refusedConnection;
    }
    const verdict = admission.connections.enter(host);
    if (verdict !== 'admitted') {
      this.#options.metrics.refusals.connectionRefused('kafka', verdict);
      platform.logger.warn('kafka.connection.refused', { remote: host, reason: verdict, open: this.#connections.size });
      bytes.destroy();
      return refusedConnection;
    }
    const connection = new KafkaConnection(bytes, parts);
    this.#connections.add(connection);
    return connection;
  }

  #gone(connection: KafkaConnection, reason: CloseReason | undefined, detail: string | undefined): void {
    if (!this.#connections.delete(connection)) return;
    const { admission, platform } = this.#options;
    const { host, port } = connection.remote;
    admission.connections.leave(host);
    if (reason !== undefined) this.#options.metrics.refusals.connectionClosed('kafka', reason);
    if (reason === 'requestFailed') platform.logger.error('kafka.connection.failed', { remote: host, port, detail });
    else if (reason === 'idle' || reason === 'stopping' || reason === 'diskHung' || reason === 'siteClosed')
      platform.logger.debug('kafka.connection.closed', { remote: host, port, reason });
    else if (reason !== undefined)
      platform.logger.warn('kafka.connection.closed', { remote: host, port, reason, detail });
    if (this.#connections.size === 0) this.#onLastConnectionClosed?.();
  }

  #sweepLater(): void {
    const { timers, clock } = this.#options.platform;
    this.#sweep = alignedTimers(timers, clock).after(connectionSweepMs, () => {
      const nowMs = clock.monotonicMs();
      const { responseMemory, frameMemory } = this.#options.admission;
      const pressure = { responses: responseMemory.waiting > 0, frames: frameMemory.isShort };
      for (const connection of [...this.#connections]) connection.sweep(nowMs, pressure);
      this.#sweepLater();
    });
  }
}

/** The handler of a rejected connection. It ignores all further events. */
interface RefusedConnection {
  data(chunk: Uint8Array): void;
  drained(): void;
  ended(): void;
  closed(error: Error | undefined): void;
}

const refusedConnection: RefusedConnection = {
  data: () => undefined,
  drained: () => undefined,
  ended: () => undefined,
  closed: () => undefined,
};
