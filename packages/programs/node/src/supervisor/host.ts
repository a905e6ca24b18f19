/**
 * The brokers of one supervisor. All that have a subdirectory start. Then their number is brought to the wanted one, in steps that a
 * later start can repeat:
 *
 *     too few:   wait for the feature level ─▶ start with an empty subdirectory
 *     too many:  mark ─▶ cordon ─▶ move the replicas ─▶ stop ─▶ remove from the cluster ─▶ delete the subdirectory
 *     removed by an operator:  stop ─▶ set the subdirectory aside ─▶ too few
 */
import { setTimeout as delay } from 'node:timers/promises';
import { assert, type LogFields, messageOf } from '@ottla/base';
import type { Link } from '../http/link.ts';
import { NodeError } from '../node-error.ts';
import { brokerIdAt } from '../settings/host-settings.ts';
import type { ProcessOptions } from './broker-process.ts';
import type { HostContent, HostDirectory } from './host-directory.ts';
import type { HostView } from './host-http.ts';
import { KeptBroker } from './kept-broker.ts';
import { furtherStopMsMax, resizeLogMs, resizeStepMs } from './limits.ts';
import type { BrokerFunctions, BrokerOrder } from './link-functions.ts';

interface HostOptions extends Pick<ProcessOptions, 'program' | 'nodeFlags' | 'logger' | 'readRequest'> {
  readonly count: number;
  readonly firstId: number;
  readonly directory: HostDirectory;
  readonly content: HostContent;
  readonly orderOf: (index: number) => BrokerOrder;
}

export class Host implements HostView {
  readonly #options: HostOptions;
  /** By index. From `start` on, it has the first broker. */
  readonly #brokers = new Map<number, KeptBroker>();
  /** The indexes whose subdirectories are marked as leaving, and those of brokers that have reported their removal. */
  readonly #marked: Set<number>;
  /** The indexes of leaving brokers that the cluster has named as its own, and without replicas. */
  readonly #drained = new Set<number>();
  readonly #loggedAtMs = new Map<string, number>();
  #phase: HostView['phase'] = 'starting';
  #missingBecause: string | undefined;
  #settleStart: (error?: NodeError) => void = () => undefined;
  #wake = (): void => undefined;
  #resizing: Promise<void> | undefined;

  constructor(options: HostOptions) {
    this.#options = options;
    this.#marked = new Set(options.content.leaving);
  }

  get phase(): HostView['phase'] {
    return this.#phase;
  }

  get brokers(): readonly KeptBroker[] {
    return [...this.#brokers.values()].sort((one, other) => one.index - other.index);
  }

  get stayingBrokers(): readonly KeptBroker[] {
    return this.brokers.filter(({ index }) => index < this.#options.count);
  }

  get neededBrokers(): readonly KeptBroker[] {
    return this.brokers.filter(({ index }) => !this.#drained.has(index));
  }

  /** Why wanted brokers are not started. */
  get missingBecause(): string | undefined {
    return this.#missingBecause;
  }

  /** Resolves when the wanted brokers have started. Rejects if one of them reports an error before that, as a single node would. */
  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#settleStart = (error) => (error === undefined ? resolve() : reject(error));
      for (const index of [0, ...this.#options.content.further]) this.#add(index);
      this.#resizing = this.#resize();
    });
  }

  /** Returns a sentence for each broker that did not stop cleanly. The first one stops last, because it may be the only voter. */
  async stop(): Promise<readonly string[]> {
    this.#phase = 'stopping';
    this.#wake();
    const stopOne = async (broker: KeptBroker): Promise<string[]> => {
      const reason = await broker.stop();
      return reason === undefined ? [] : [`broker ${broker.id} did not stop cleanly: ${reason}`];
    };
    const further = this.brokers.slice(1).map(stopOne);
    await Promise.race([Promise.all(further), delay(furtherStopMsMax, undefined, { ref: false })]);
    const problems = await Promise.all([...this.brokers.slice(0, 1).map(stopOne), ...further]);
    await this.#resizing;
    return problems.flat();
  }

  #add(index: number): void {
    assert(!this.#brokers.has(index), 'a subdirectory has one broker');
    const broker: KeptBroker = new KeptBroker({
      ...this.#options,
      index,
      id: brokerIdAt(this.#options.firstId, index),
      order: () => this.#options.orderOf(index),
      onStarted: () => this.#wake(),
      onError: (error) =>
        index > 0 && error.code === 'removed' ? this.#noteRemoved(index) : this.#failStart(broker, error),
    });
    this.#brokers.set(index, broker);
    this.#keepRunning(broker);
  }

  #keepRunning(broker: KeptBroker): void {
    if (this.#phase !== 'stopping') broker.start();
  }

  #noteRemoved(index: number): void {
    this.#marked.add(index);
    this.#wake();
  }

  /** A leaving broker may fail because it is removed already. */
  #failStart(broker: KeptBroker, { code, message }: NodeError): void {
    if (this.#phase !== 'starting' || broker.index >= this.#options.count || this.#marked.has(broker.index)) return;
    void broker.stop();
    // Other errors can advise emptying "the data directory".
    const directory =
      code === 'portInUse' ? '' : `, whose data directory is only the subdirectory brokers/${broker.index}`;
    const name = broker.index === 0 ? '' : `broker ${broker.id}${directory}: `;
    const advice = broker.index > 0 && code === 'portInUse' ? ', or change --brokers-port-step' : '';
    this.#settleStart(new NodeError(code, name + message + advice));
  }

  async #resize(): Promise<void> {
    while (this.#phase !== 'stopping') {
      const paused = new Promise<void>((resolve) => {
        this.#wake = resolve;
        if (!this.#isResized) setTimeout(resolve, resizeStepMs).unref();
      });
      const first = this.#brokers.get(0);
      if (first?.isStarted === true)
        await this.#step(first.link()).catch((error: unknown) => {
          this.#logSeldom('warn', 'supervisor.drain_waiting', { reason: messageOf(error) });
        });
      await paused;
    }
  }

  get #isResized(): boolean {
    const { count } = this.#options;
    const hasWanted = this.#brokers.size === count && this.stayingBrokers.length === count;
    return this.#phase === 'running' && hasWanted && this.#marked.size === 0;
  }

  async #step(first: Link<BrokerFunctions>): Promise<void> {
    for (const broker of this.stayingBrokers) if (this.#marked.has(broker.index)) await this.#takeBack(first, broker);
    await this.#addMissing(first);
    if (this.#phase === 'starting' && this.stayingBrokers.every(({ isStarted }) => isStarted)) {
      this.#phase = 'running';
      this.#settleStart();
    }
    if (this.#phase === 'running') await this.#drainSurplus(first);
  }

  /** The number was raised again before this broker had left, or an operator has removed it. */
  async #takeBack(first: Link<BrokerFunctions>, broker: KeptBroker): Promise<void> {
    const { isMember, replicas } = await first.ask('tiesOf', broker.id);
    if (!isMember && replicas === 0) return this.#drain(first, broker);
    if (!isMember)
      throw new Error(
        `broker ${broker.id} was removed from the cluster, but still has replicas; run "ottla cluster decommission ${broker.id} --execute"`,
      );
    await first.ask('setCordoned', [broker.id], false);
    await this.#options.directory.markStaying(broker.index);
    this.#marked.delete(broker.index);
  }

  /** Below the feature level, a new member would keep the earlier version from opening the directory again. */
  async #addMissing(first: Link<BrokerFunctions>): Promise<void> {
    const { count, firstId, logger } = this.#options;
    const missing = Array.from({ length: count }, (_, index) => index).filter((index) => !this.#brokers.has(index));
    if (missing.length === 0) return;
    const ids = missing.map((index) => brokerIdAt(firstId, index));
    const reason = await first.ask('mustAllowFurtherBrokers', ids).then(() => undefined, messageOf);
    if (reason === undefined) for (const index of missing) this.#add(index);
    else if (reason !== this.#missingBecause && this.#phase !== 'stopping')
      logger.warn('supervisor.brokers_waiting', { brokers: missing.length, reason });
    this.#missingBecause = reason;
  }

  /** One at a time, because each plans with the free space of the same volume. */
  async #drainSurplus(first: Link<BrokerFunctions>): Promise<void> {
    const surplus = this.brokers.filter(({ index }) => index >= this.#options.count);
    const last = surplus.at(-1);
    if (last === undefined) return;
    for (const { index } of surplus) {
      if (!this.#marked.has(index)) await this.#options.directory.markLeaving(index);
      this.#marked.add(index);
    }
    await first.ask('setCordoned', idsOf(surplus), true);
    await this.#drain(first, last);
  }

  async #drain(first: Link<BrokerFunctions>, broker: KeptBroker): Promise<void> {
    const { replicas, isRegistered, isMember } = await first.ask('tiesOf', broker.id);
    if (replicas > 0) {
      this.#drained.delete(broker.index);
      this.#logSeldom('info', 'supervisor.draining', { broker: broker.id, replicasLeft: replicas });
      this.#keepRunning(broker);
      // A broker that cannot start logs the reason itself.
      if (broker.isStarted) await broker.link().ask('moveReplicasTo', idsOf(this.stayingBrokers));
      return;
    }
    if (isRegistered && isMember) this.#drained.add(broker.index);
    await broker.stop();
    await first.ask('remove', broker.id);
    await this.#forget(broker);
  }

  /** Metadata from an old copy knows neither the broker nor its replicas. That is no reason to delete its records. */
  async #forget({ id, index }: KeptBroker): Promise<void> {
    const { directory, logger } = this.#options;
    if (this.#drained.has(index)) await directory.delete(index);
    else
      logger.warn('supervisor.directory_kept', {
        directory: await directory.setAside(index),
        reason: `the cluster does not know broker ${id}; delete the directory if you miss no records`,
      });
    for (const indexes of [this.#brokers, this.#marked, this.#drained]) indexes.delete(index);
    this.#loggedAtMs.clear();
    logger.info('supervisor.broker_removed', { broker: id, brokersLeft: this.#brokers.size });
  }

  #logSeldom(level: 'info' | 'warn', event: string, fields: LogFields): void {
    const nowMs = performance.now();
    if (this.#phase === 'stopping' || nowMs - (this.#loggedAtMs.get(event) ?? -Infinity) < resizeLogMs) return;
    this.#loggedAtMs.set(event, nowMs);
    this.#options.logger[level](event, fields);
  }
}

function idsOf(brokers: readonly KeptBroker[]): readonly number[] {
  return brokers.map(({ id }) => id);
}
