/** A large cluster loses the rack of its metadata leader, gets it back, and restarts host by host. A producer writes meanwhile. */
import { messageOf } from '@ottla/base';
import type { PartitionState } from '@ottla/metadata-core';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { checkHistory } from '../checkers/history-checkers.ts';
import { RunControl, type RunOptions, type RunOutcome } from '../run-control.ts';
import type { Plant } from '../world/plant.ts';
import { type BrokerLocation, DataCenter, type Layout } from './data-center.ts';
import { checkPlacement } from './placement.ts';
import { minInsyncReplicas, type Topics, Traffic } from './traffic.ts';

export interface ScaleOptions extends RunOptions, Layout, Topics {
  readonly plant?: Plant | undefined;
}

interface StepFigures {
  readonly name: string;
  readonly virtualMs: number;
  /** Entries of the Raft log. */
  readonly entries: number;
  readonly slowestWriteMs: number;
  /** The most partitions that one broker leads afterwards. */
  readonly ledMax: number;
}

export interface ScaleResult extends RunOutcome {
  readonly steps: readonly StepFigures[];
  readonly acknowledgedRecords: number;
}

const waitMsMax = 60_000;
const checkMs = 100;
const isolatedMs = 100;
/** Between two writes to random partitions. */
const writeMs = 10;

export function simulateScale(options: ScaleOptions): Promise<ScaleResult> {
  return new ScaleRun(options).run();
}

class ScaleRun {
  readonly #options: ScaleOptions;
  readonly #control: RunControl;
  readonly #chance: SeededRandomness;
  readonly #center: DataCenter;
  readonly #traffic: Traffic;
  readonly #steps: StepFigures[] = [];

  constructor(options: ScaleOptions) {
    this.#options = options;
    this.#control = new RunControl(options);
    this.#chance = createSeededRandomness(options.seed);
    this.#center = new DataCenter(this.#control, this.#chance, options, options.plant);
    this.#traffic = new Traffic(this.#control, this.#chance.stream('clients'), this.#center);
  }

  async run(): Promise<ScaleResult> {
    const { history } = this.#traffic;
    try {
      await this.#operate();
    } catch (error) {
      this.#control.violate('liveness', messageOf(error));
    }
    for (const violation of checkHistory(history)) this.#control.report(violation);
    return { ...this.#control.outcome, steps: this.#steps, acknowledgedRecords: history.acknowledgedRecords };
  }

  async #operate(): Promise<void> {
    const { brokers } = this.#center;
    await this.#await('the start', this.#center.start(brokers));
    await this.#whenFullyReplicated();
    await this.#step('creation', () => this.#await('the creation', this.#traffic.createTopics(this.#options)));
    const { leaderId } = this.#center.metadata.quorum.local();
    const lostRack = brokers.find(({ id }) => id === leaderId)?.rack;
    if (lostRack === undefined) throw new Error('the metadata has no leader');
    const lost = brokers.filter(({ rack }) => rack === lostRack);
    await this.#loseRack(lost);
    await this.#await('the question to all leaders', this.#traffic.countRecords());
    await this.#stepWithWrites('return of the rack', async () => {
      await this.#await('the start of the rack', this.#center.restorePower(lost));
      await this.#whenFullyReplicated();
    });
    await this.#stepWithWrites('rolling restart', async () => {
      for (const hostId of new Set(brokers.map((broker) => broker.hostId)))
        await this.#restart(brokers.filter((broker) => broker.hostId === hostId));
    });
    await this.#await('the final read', this.#traffic.readAll());
  }

  /** The rack is isolated just before its power fails, so that its leaders have records which they must not acknowledge. */
  async #loseRack(lost: readonly BrokerLocation[]): Promise<void> {
    const writeToAll = (): Promise<unknown> =>
      Promise.all(this.#traffic.written.map((partition) => this.#traffic.write(partition)));
    const lostIds = new Set(lost.map(({ id }) => id));
    await this.#await('the first writes', writeToAll());
    this.#center.isolate(lost);
    const writes = writeToAll();
    await this.#step('new leaders', async () => {
      await this.#control.pass(isolatedMs);
      this.#center.cutPower(lost);
      await this.#whenAll('have no leader', ({ leader }) => leader >= 0 && !lostIds.has(leader));
    });
    await this.#step('waiting writes', () => this.#await('the writes without the rack', writes));
  }

  /** As the runbook says: stop the host, start it, and wait until its replicas are in sync. */
  async #restart(host: readonly BrokerLocation[]): Promise<void> {
    await this.#await('the stop of a host', Promise.all(host.map(({ machine }) => machine.stop())));
    const unwritable = this.#partitions.filter(
      ({ leader, isr }) => leader < 0 || host.some(({ id }) => id === leader) || isr.length < minInsyncReplicas,
    );
    if (unwritable.length > 0)
      this.#control.violate('hand-over', `${unwritable.length} partitions take no writes after the stop of a host`);
    await this.#await('the start of a host', this.#center.start(host));
    await this.#whenFullyReplicated();
  }

  async #whenFullyReplicated(): Promise<void> {
    const areReady = (): boolean => this.#center.brokers.every(({ machine }) => machine.node?.broker.ready === true);
    if (!(await this.#control.until(waitMsMax, checkMs, areReady))) throw new Error('not all brokers became ready');
    await this.#whenAll(
      'lack a leader or an in-sync replica',
      ({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length,
    );
  }

  async #whenAll(otherwise: string, holds: (partition: PartitionState) => boolean): Promise<void> {
    if (await this.#control.until(waitMsMax, checkMs, () => this.#partitions.every(holds))) return;
    throw new Error(
      `${this.#partitions.filter((partition) => !holds(partition)).length} partitions ${otherwise} after ${waitMsMax} ms`,
    );
  }

  #stepWithWrites(name: string, work: () => Promise<void>): Promise<void> {
    const { timers } = this.#control.time;
    const writes: Promise<void>[] = [];
    const write = (): void => {
      writes.push(this.#traffic.write(this.#chance.pick(this.#traffic.written)));
      timer = timers.after(writeMs, write);
    };
    let timer = timers.after(writeMs, write);
    return this.#step(name, async () => {
      await work();
      timer.cancel();
      await this.#await(`the writes during the ${name}`, Promise.all(writes));
    });
  }

  /** Runs one step of the scenario, records its figures, and checks the placement of the replicas afterwards. */
  async #step(name: string, work: () => Promise<void>): Promise<void> {
    const { time, timeline } = this.#control;
    const startMs = time.elapsedMs;
    const startPosition = this.#center.metadata.position();
    timeline.note('scale', name);
    await work();
    this.#steps.push({
      name,
      virtualMs: Math.round(time.elapsedMs - startMs),
      entries: this.#center.metadata.position() - startPosition,
      slowestWriteMs: Math.round(this.#traffic.takeSlowestMs()),
      ledMax: ledMax(this.#partitions),
    });
    for (const violation of checkPlacement(this.#partitions, this.#center.brokers)) this.#control.report(violation);
  }

  async #await(what: string, work: Promise<unknown>): Promise<void> {
    await this.#control.within(waitMsMax, what, work);
  }

  get #partitions(): PartitionState[] {
    return [...this.#center.image.topics.values()].flatMap(({ partitions }) => partitions);
  }
}

function ledMax(partitions: readonly PartitionState[]): number {
  const counts = new Map<number, number>();
  for (const { leader } of partitions) counts.set(leader, (counts.get(leader) ?? 0) + 1);
  return Math.max(...counts.values());
}
