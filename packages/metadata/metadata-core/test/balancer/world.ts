/** A cluster for the planner: real metadata commands, brokers that report their disks, and copies that end on request. */
import { type BrokerEpoch, type BrokerId, ErrorCode, type PartitionIndex, type ProtocolOutcome } from '@ottla/base';
import {
  type BalancerStatus,
  balancerSettings,
  deltaBetween,
  emptyImage,
  hostOf,
  isActive,
  type MetadataCommand,
  type MetadataImage,
  Observations,
  type PartitionState,
  planGrowth,
  planRound,
  type ReassignPartitions,
  type ReplyTo,
  type Round,
  reassignmentsIn,
  topicByName,
} from '../../src/index.ts';
import { clusterOf, createTopics, incarnation, newTopic, node, run } from '../cluster-of-tests.ts';

export const gigabyte = 1e9;
export const minute = 60_000;

export class World {
  image: MetadataImage;
  nowMs = 0;
  observations: Observations = new Observations(0);
  /** By `topic-partition`. */
  readonly sizes = new Map<string, number>();
  /** By host. Default: 1,000 GB, no other files, this version. `deleted` is the part of `other` that is in deleted segments. */
  readonly disks = new Map<
    number,
    { capacity?: number; other?: number; deleted?: number; version?: string; compression?: number }
  >();
  /** As `topic-partition@broker`. */
  readonly damaged = new Set<string>();
  /** The number of moves that the balancer has begun. */
  begun = 0;
  /** The most replicas that the last plan has examined without an interruption. */
  longestStep = 0;

  constructor(racks: number | readonly (string | undefined)[]) {
    this.image = clusterOf(typeof racks === 'number' ? Array.from({ length: racks }, () => undefined) : racks);
    this.restartLeader();
  }

  run<Command extends MetadataCommand>(command: Command): ReplyTo<Command> {
    const { image, reply } = run(this.image, command);
    this.observations.brokersChanged(deltaBetween(this.image, image).brokers, this.nowMs, 15 * minute);
    this.image = image;
    return reply;
  }

  restartLeader(): void {
    this.observations = new Observations(this.nowMs);
    this.observations.brokersChanged(deltaBetween(emptyImage, this.image).brokers, this.nowMs, 15 * minute);
  }

  addTopic(
    name: string,
    partitions: number,
    replicationFactor: number,
    sizeOf: (index: number) => number = () => 0,
  ): void {
    this.run(createTopics(newTopic(name, { partitions, replicationFactor })));
    for (let index = 0; index < partitions; index += 1) this.sizes.set(`${name}-${index}`, sizeOf(index));
  }

  /** A topic with these replicas, which count as automatic unless `byHand`. */
  createTopic(
    name: string,
    lists: readonly (readonly number[])[],
    { bytes = [] as readonly number[], byHand = false } = {},
  ): void {
    const assignments = lists.map((replicas, partition) => ({
      partition: partition as PartitionIndex,
      replicas: replicas as BrokerId[],
    }));
    this.run(createTopics(newTopic(name, { partitions: -1, replicationFactor: -1, assignments })));
    for (const [index, size] of bytes.entries()) this.sizes.set(`${name}-${index}`, size);
    const partitions = assignments.map((one) => ({ topic: name, ...one }));
    if (!byHand)
      this.run({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: false, placement: 'automatic' });
  }

  moveByHand(topic: string, partition: number, replicas: readonly number[] | undefined): void {
    const partitions = [{ topic, partition, replicas: replicas as BrokerId[] | undefined }];
    this.run({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: true, placement: 'manual' });
  }

  join(id: number, rack?: string): void {
    const incarnationId = incarnation(id);
    this.run({ kind: 'registerBroker', brokerId: id as BrokerId, incarnationId, endpoints: [], rack, fenced: false });
  }

  joinHost(id: number, hostId: number): ProtocolOutcome {
    const rack = this.image.brokers.get(hostId as BrokerId)?.rack;
    const ids = { brokerId: id as BrokerId, hostId: hostId as BrokerId, incarnationId: incarnation(id) };
    return this.run({ kind: 'registerBroker', ...ids, endpoints: [], rack, fenced: false }).outcome;
  }

  fence(id: number, fenced = true): void {
    const brokerEpoch = this.image.brokers.get(id as BrokerId)?.epoch as BrokerEpoch;
    this.run({ kind: 'setBrokerState', brokerId: id as BrokerId, brokerEpoch, fenced, shuttingDown: false });
  }

  /** Fences brokers, and lets the time pass after which they are lost. */
  lose(...ids: readonly number[]): void {
    for (const id of ids) this.fence(id);
    this.pass(15 * minute);
  }

  configure(name: string, value: string, broker = ''): ErrorCode | undefined {
    const resources = [{ type: 4, name: broker, changes: [{ name, operation: 'set', value } as const] }];
    return this.run({ kind: 'incrementalAlterConfigs', resources, validateOnly: false }).resources[0]?.outcome.code;
  }

  /** Time passes, and at its end all active brokers report. A replica that is being copied has half of its bytes. */
  pass(ms: number = minute): void {
    this.nowMs += ms;
    const reports = [...this.image.brokers.values()].filter(isActive).map(({ id }) => {
      const topics = [...this.image.topics.values()].map(({ id: topicId, name, partitions: states }) => {
        const partitions = [...states.keys()].filter((index) => states[index]?.replicas.includes(id));
        const bytes = partitions.map((index) =>
          Math.floor(this.#sizeOf(name, index) / (states[index]?.reassignment?.adding.includes(id) ? 2 : 1)),
        );
        return {
          topicId,
          partitions,
          bytes,
          damaged: partitions.filter((index) => this.damaged.has(`${name}-${index}@${id}`)),
        };
      });
      return { id, host: hostOf(this.image, id), topics };
    });
    for (const { id, host, topics } of reports) {
      const onVolume = reports.flatMap((report) => (report.host === host ? report.topics : []));
      const { capacity = 1000 * gigabyte, other = 0, version = 'this', compression = 1 } = this.disks.get(host) ?? {};
      const usedBytes = onVolume.flatMap(({ bytes }) => bytes).reduce((sum, bytes) => sum + bytes / compression, other);
      const deletedFileBytes = this.disks.get(id)?.deleted;
      const volume = {
        usedBytes,
        deletedFileBytes,
        freeBytes: Math.max(0, capacity - usedBytes),
        reserveBytes: gigabyte,
      };
      Array.from(this.observations.reported({ brokerId: id, version, ...volume, topics }, this.nowMs));
    }
  }

  plan(): Round {
    const settings = balancerSettings(this.image, node);
    const observed = this.observations.at(this.nowMs, settings.intervalMs);
    const steps = planRound({ image: this.image, settings, observed, leaderId: node.brokerId, version: 'this' });
    this.longestStep = 0;
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done === true) return step.value;
      this.longestStep = Math.max(this.longestStep, step.value);
    }
  }

  /** The command that adds the next replicas to topics with the default factor. */
  growth(): ReassignPartitions {
    const settings = balancerSettings(this.image, node);
    const observed = this.observations.at(this.nowMs, settings.intervalMs);
    const steps = planGrowth({ image: this.image, settings, observed, leaderId: node.brokerId, version: 'this' }, node);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return {
      kind: 'reassignPartitions',
      partitions: step.value,
      allowReplicationFactorChange: true,
      placement: 'growth',
    };
  }

  /** Returns the names of the errors, and NONE for each change that is made. */
  submit({ changes }: Round): readonly ErrorCode[] {
    const reply = this.run({ kind: 'reassignPartitions', partitions: changes, allowReplicationFactorChange: false });
    const codes = reply.partitions.map(({ outcome }) => outcome.code);
    this.begun += changes.filter(({ replicas }, at) => replicas !== undefined && codes[at] === ErrorCode.NONE).length;
    return codes;
  }

  /** Plans, and begins the first moves. */
  round(): BalancerStatus {
    const round = this.plan();
    this.observations.copiesSeen(round.copies, this.nowMs);
    if (this.submit(round).some((code) => code !== ErrorCode.NONE))
      throw new Error('a change of a fresh plan was refused');
    return round.status;
  }

  /** All replicas on active brokers catch up with their leaders. */
  catchUp(lagging: readonly number[] = []): void {
    for (const { id: topicId, partitions } of this.image.topics.values()) {
      for (const [index, { replicas, isr, leader, leaderEpoch, partitionEpoch }] of partitions.entries()) {
        const members = replicas
          .filter((id) => !lagging.includes(id))
          .flatMap((id) => [this.image.brokers.get(id)].filter(isActive));
        const brokerEpoch = this.image.brokers.get(leader)?.epoch;
        if (brokerEpoch === undefined || members.length === isr.length) continue;
        this.run({
          kind: 'changePartition',
          ...{
            topicId,
            partition: index as PartitionIndex,
            brokerId: leader,
            brokerEpoch,
            leaderEpoch,
            partitionEpoch,
          },
          isr: members.map(({ id, epoch }) => ({ brokerId: id, brokerEpoch: epoch })),
          recovering: false,
          isHandedOver: true,
        });
      }
    }
  }

  /** Makes rounds until nothing moves. Returns the last status. */
  rest(): BalancerStatus {
    for (let rounds = 0; rounds < 300; rounds += 1) {
      this.catchUp();
      this.pass();
      const before = this.image;
      const status = this.round();
      if (this.image.topics === before.topics) return status;
    }
    throw new Error('the balancer does not come to rest');
  }

  get moving(): readonly string[] {
    return reassignmentsIn(this.image).map(({ topic, partition, state: { reassignment } }) => {
      return `${topic}-${partition}: ${reassignment?.removing.join()} to ${reassignment?.adding.join()} (${reassignment?.origin})`;
    });
  }

  statesOf(topic: string): readonly PartitionState[] {
    return topicByName(this.image, topic)?.partitions ?? [];
  }

  /** For each registered broker in the order of the ids: the sum of `measure` over its replicas. */
  perBroker(measure: (replica: { topic: string; bytes: number; isFirst: boolean }) => number = () => 1): number[] {
    return [...this.image.brokers.keys()]
      .sort((one, other) => one - other)
      .map((id) => {
        let sum = 0;
        for (const { name, partitions } of this.image.topics.values())
          for (const [index, { replicas }] of partitions.entries())
            if (replicas.includes(id))
              sum += measure({ topic: name, bytes: this.#sizeOf(name, index), isFirst: replicas[0] === id });
        return sum;
      });
  }

  #sizeOf(topic: string, index: number): number {
    return this.sizes.get(`${topic}-${index}`) ?? 0;
  }
}

/** One partition of a gigabyte, on the brokers 1 to 3. */
export function fourBrokers(): World {
  const world = new World(4);
  world.createTopic('t', [[1, 2, 3]], { bytes: [gigabyte] });
  return world;
}
