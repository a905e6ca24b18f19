/** The brokers of one supervisor. All that have a subdirectory start. `stepHost` decides the rest, and this shell performs it. */

import { assert, type LogFields, messageOf, wait } from '@ottla/base';
import { nodeTimers } from '@ottla/platform-node';
import { NodeError } from '../node-error.ts';
import { brokerIdAt } from '../settings/host-settings.ts';
import type { ProcessOptions } from './broker-process.ts';
import type { HostContent, HostDirectory } from './host-directory.ts';
import type { HostView } from './host-http.ts';
import {
  type HostEffect,
  type HostInput,
  type HostState,
  type HostTask,
  type Inspection,
  isResized,
  newHostState,
} from './host-state.ts';
import { KeptBroker } from './kept-broker.ts';
import { furtherStopMsMax, resizeLogMs, resizeStepMs } from './limits.ts';
import type { BrokerOrder } from './link-functions.ts';
import { stepHost } from './step-host.ts';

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
  readonly #state: HostState;
  readonly #loggedAtMs = new Map<string, number>();
  #settleStart: (error?: NodeError) => void = () => undefined;
  #nextRound: NodeJS.Timeout | undefined;
  #lastTask: Promise<void> | undefined;

  constructor(options: HostOptions) {
    this.#options = options;
    this.#state = newHostState(options.count, options.content.further, options.content.leaving);
  }

  get phase(): HostView['phase'] {
    return this.#state.phase;
  }

  get brokers(): readonly KeptBroker[] {
    return [...this.#brokers.values()].sort((one, other) => one.index - other.index);
  }

  get stayingBrokers(): readonly KeptBroker[] {
    return this.brokers.filter(({ index }) => index < this.#options.count);
  }

  get neededBrokers(): readonly KeptBroker[] {
    return this.brokers.filter(({ index }) => this.#state.brokers.get(index)?.isDrained !== true);
  }

  /** Why wanted brokers are not started. */
  get missingBecause(): string | undefined {
    return this.#state.missingBecause;
  }

  /** Resolves when the wanted brokers have started. Rejects if one of them reports an error before that, as a single node would. */
  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#settleStart = (error) => (error === undefined ? resolve() : reject(error));
      for (const index of this.#state.brokers.keys()) this.#add(index).start();
    });
  }

  /** Returns a sentence for each broker that did not stop cleanly. The first one stops last, because it may be the only voter. */
  async stop(): Promise<readonly string[]> {
    this.#step({ kind: 'stop' });
    const stopOne = async (broker: KeptBroker): Promise<string[]> => {
      const reason = await broker.stop();
      return reason === undefined ? [] : [`broker ${broker.id} did not stop cleanly: ${reason}`];
    };
    const further = this.brokers.slice(1).map(stopOne);
    await Promise.race([Promise.all(further), wait(nodeTimers, furtherStopMsMax)]);
    const problems = await Promise.all([...this.brokers.slice(0, 1).map(stopOne), ...further]);
    await this.#lastTask;
    return problems.flat();
  }

  #step(input: HostInput): void {
    for (const effect of stepHost(this.#state, input)) this.#perform(effect);
    clearTimeout(this.#nextRound);
    if (this.phase !== 'stopping' && !isResized(this.#state))
      this.#nextRound = setTimeout(() => this.#beginRound(), resizeStepMs).unref();
  }

  #beginRound(): void {
    this.#step({ kind: 'round', started: this.brokers.filter((one) => one.isStarted).map(({ index }) => index) });
  }

  #perform(effect: HostEffect): void {
    const { logger } = this.#options;
    switch (effect.kind) {
      case 'run':
        this.#lastTask = this.#run(effect.task).then(
          (inspection) => this.#step({ kind: 'done', inspection }),
          (error: unknown) => this.#step({ kind: 'failed', reason: messageOf(error) }),
        );
        break;
      case 'keepRunning':
        (this.#brokers.get(effect.index) ?? this.#add(effect.index)).start();
        break;
      case 'forget':
        this.#brokers.delete(effect.index);
        this.#loggedAtMs.clear();
        logger.info('supervisor.broker_removed', { broker: this.#idAt(effect.index), brokersLeft: this.#brokers.size });
        break;
      case 'completeStart':
        this.#settleStart();
        break;
      case 'failStart':
        this.#failStart(this.#brokerAt(effect.index), effect);
        break;
      case 'reportMissing':
        logger.warn('supervisor.brokers_waiting', { brokers: effect.brokers, reason: effect.reason });
        break;
      case 'reportDraining':
        this.#logSeldom('info', 'supervisor.draining', {
          broker: this.#idAt(effect.index),
          replicasLeft: effect.replicas,
        });
        break;
      case 'reportRemovedWithReplicas':
        this.#logSeldom('warn', 'supervisor.drain_waiting', { reason: removedText(this.#idAt(effect.index)) });
        break;
      case 'reportWaiting':
        this.#logSeldom('warn', 'supervisor.drain_waiting', { reason: effect.reason });
    }
  }

  async #run(task: HostTask): Promise<Inspection | undefined> {
    const { directory, logger } = this.#options;
    const first = this.#brokerAt(0);
    switch (task.kind) {
      case 'checkAddition':
        await first.link().ask('mustAllowFurtherBrokers', task.indexes.map(this.#idAt));
        break;
      case 'markLeaving':
        await directory.markLeaving(task.index);
        break;
      case 'cordon':
        await first.link().ask('cordon', task.indexes.map(this.#idAt));
        break;
      case 'takeBack':
        await first.link().ask('uncordon', this.#idAt(task.index));
        await directory.markStaying(task.index);
        break;
      case 'inspect':
        return this.#inspect(task.index);
      case 'moveReplicas':
        await this.#brokerAt(task.index).link().ask('moveReplicasTo', idsOf(this.stayingBrokers));
        break;
      case 'remove':
        await this.#brokerAt(task.index).stop();
        await first.link().ask('remove', this.#idAt(task.index));
        return this.#inspect(task.index);
      case 'deleteDirectory':
        await directory.delete(task.index);
        break;
      case 'setDirectoryAside':
        logger.warn('supervisor.directory_kept', {
          directory: await directory.setAside(task.index),
          reason: `the cluster does not know broker ${this.#idAt(task.index)}, or not all of its records; delete the directory if you miss none`,
        });
    }
    return undefined;
  }

  async #inspect(index: number): Promise<Inspection> {
    const segments = await this.#options.directory.segmentCount(index);
    return { segments, ...(await this.#brokerAt(0).link().ask('tiesOf', this.#idAt(index))) };
  }

  #add(index: number): KeptBroker {
    const broker = new KeptBroker({
      ...this.#options,
      index,
      id: this.#idAt(index),
      order: () => this.#options.orderOf(index),
      onStarted: () => this.#beginRound(),
      onError: ({ code, message }) => this.#step({ kind: 'brokerError', index, code, message }),
    });
    this.#brokers.set(index, broker);
    return broker;
  }

  #brokerAt(index: number): KeptBroker {
    const broker = this.#brokers.get(index);
    assert(broker !== undefined, 'the shell has each broker of the state');
    return broker;
  }

  readonly #idAt = (index: number): number => brokerIdAt(this.#options.firstId, index);

  #failStart(broker: KeptBroker, { code, message }: Pick<NodeError, 'code' | 'message'>): void {
    void broker.stop();
    // Other errors can advise emptying "the data directory".
    const directory =
      code === 'portInUse' ? '' : `, whose data directory is only the subdirectory brokers/${broker.index}`;
    const name = broker.index === 0 ? '' : `broker ${broker.id}${directory}: `;
    const advice = broker.index > 0 && code === 'portInUse' ? ', or change --brokers-port-step' : '';
    this.#settleStart(new NodeError(code, name + message + advice));
  }

  #logSeldom(level: 'info' | 'warn', event: string, fields: LogFields): void {
    const nowMs = performance.now();
    if (nowMs - (this.#loggedAtMs.get(event) ?? -Infinity) < resizeLogMs) return;
    this.#loggedAtMs.set(event, nowMs);
    this.#options.logger[level](event, fields);
  }
}

function removedText(id: number): string {
  return `broker ${id} was removed from the cluster, but still has replicas; run "ottla cluster decommission ${id} --execute"`;
}

function idsOf(brokers: readonly KeptBroker[]): readonly number[] {
  return brokers.map(({ id }) => id);
}
