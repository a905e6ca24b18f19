import type { BrokerId, Counter, Offset, Platform, RpcNetwork } from '@ottla/base';
import type { MetadataAccess, MetadataDelta, NodeDefaults, SetAsideRange } from '@ottla/metadata-core';
import type { RemovedRecords } from '@ottla/replication';
import type { Partition } from '../partition/partition.ts';
import type { PartitionTable } from '../partition/partition-table.ts';
import { IsrKeeper } from './isr-keeper.ts';
import { LogReporter } from './log-reporter.ts';
import { LongerFollowers } from './longer-followers.ts';
import { ReplicaManager } from './replica-manager.ts';
import { type RepairParts, ReplicaRepairs } from './replica-repairs.ts';
import { declareReplicationReadings } from './replication-readings.ts';
import type { ReplicationServer } from './replication-server.ts';
import { ReplicationThrottle } from './replication-throttle.ts';
import { SetAsideRecords } from './set-aside-records.ts';
import { SharedEndReporter } from './shared-end-reporter.ts';

export interface ReplicationOptions extends RepairParts {
  readonly rpc: Pick<RpcNetwork, 'channel'>;
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger' | 'metrics' | 'files'>;
  readonly logDirectory: string;
  /** Whether the metadata has the registration of this process. */
  readonly isRegistered: () => boolean;
  /** Whether a clone of this data directory has run as this broker since this directory was last used. */
  readonly wasReplaced?: () => boolean;
  readonly partitions: PartitionTable;
  /** Serves the followers. Undefined: this broker has no peer port, so no other broker can replicate from it. */
  readonly server: ReplicationServer | undefined;
  readonly replicaLagMsMax: number;
  /** Whether clients cannot write because the volume of the logs has too little free space. */
  readonly lacksSpace: () => boolean;
  /** The settings of the node, as far as they are broker configs. */
  readonly defaults: NodeDefaults;
}

/** The replication of one broker: its replicas follow their leaders, and the followers of its partitions are served. */
export class Replication {
  readonly repairs: ReplicaRepairs;
  readonly setAside: SetAsideRecords;
  readonly #reporter: LogReporter;
  readonly #sharedEnds: SharedEndReporter;
  readonly #longerFollowers: LongerFollowers;
  readonly #manager: ReplicaManager;
  readonly #isr: IsrKeeper;
  readonly #server: ReplicationServer | undefined;
  readonly #throttle: ReplicationThrottle;
  readonly #nodeId: BrokerId;
  readonly #uncleanElections: Counter;

  constructor(options: ReplicationOptions) {
    const { rpc, nodeId, metadata, platform, partitions, server, replicaLagMsMax, lacksSpace, defaults } = options;
    const image = (): ReturnType<MetadataAccess['image']> => metadata.image();
    const nowMs = (): number => platform.clock.monotonicMs();
    const { timers } = platform;
    const logger = platform.logger.child({ component: 'replication' });
    const { metrics } = platform;
    const common = { nodeId, metadata, partitions, timers, nowMs, logger, metrics };
    this.setAside = new SetAsideRecords({ ...options, ...common, files: platform.files });
    const setAside: SetAsideRecords['store'] = async (partition, removed) => {
      const rest = await beyondCutBack(metadata, partition, removed);
      if (rest === undefined) return;
      // Treat the records as committed if a clone has led meanwhile: the saved high watermark may be too low, and no other copy may exist.
      const isCommitted = rest.isCommitted || options.wasReplaced?.() === true;
      await this.setAside.store(partition, { ...rest, isCommitted });
    };
    this.#manager = new ReplicaManager({ nodeId, image, rpc, platform, lacksSpace, setAside });
    this.#reporter = new LogReporter({ ...options, ...common });
    this.#sharedEnds = new SharedEndReporter(metadata, timers);
    const requestComparison = (partition: Partition): void => this.#reporter.requestComparison(partition);
    const longerFollowers = new LongerFollowers({ image, logger, requestComparison });
    this.#longerFollowers = longerFollowers;
    this.#isr = new IsrKeeper({ ...common, longerFollowers, lagMsMax: replicaLagMsMax, lacksSpace });
    this.repairs = new ReplicaRepairs({ ...options, ...common });
    declareReplicationReadings(metrics, partitions, nowMs, this.setAside);
    this.#nodeId = nodeId;
    this.#uncleanElections = metrics.counter({
      name: 'ottla_unclean_elections_total',
      help: 'Unclean elections that made this node the leader of a partition. Acknowledged records may be lost.',
    });
    this.#server = server;
    const throttle = new ReplicationThrottle({ nodeId, image, defaults, nowMs });
    this.#throttle = throttle;
    const mayJoin = (partition: Partition): void => this.#isr.check(partition);
    const yieldsTo = longerFollowers.yieldsTo.bind(longerFollowers);
    server?.attach({ nodeId, image, partitions, timers, nowMs, throttle, mayJoin, yieldsTo });
    this.#isr.start();
    this.repairs.start();
    this.setAside.start();
  }

  roleChanged(partition: Partition): void {
    this.#longerFollowers.roleChanged(partition);
    this.#manager.update(partition);
    this.#sharedEnds.roleChanged(partition);
    this.#isr.handOvers.follow(partition);
  }

  /** Waits for a bounded time until the followers have all records that this broker has acknowledged. */
  prepareStop(): Promise<void> {
    return this.#isr.handOvers.prepareStop();
  }

  follow(delta: MetadataDelta): void {
    this.#manager.follow(delta);
    this.#reporter.follow(delta);
    this.#throttle.follow(delta);
    for (const { before, after } of delta.partitions)
      if (before?.recovering === false && after?.recovering === true && after.leader === this.#nodeId)
        this.#uncleanElections.add(1);
  }

  /** The free space on the volume of the logs has fallen below the minimum for clients, or is sufficient again. */
  spaceChanged(): void {
    this.#manager.spaceChanged();
  }

  close(): void {
    this.#isr.close();
    this.repairs.close();
    this.setAside.close();
    this.#reporter.close();
    this.#sharedEnds.close();
    this.#manager.close();
    this.#server?.close();
  }
}

/**
 * The part of a follower's removed records that no leader has set aside when a paired site cut its logs back. The nodes of a returning site
 * start one after the other, and a late one would otherwise store the same records again and report them as a loss.
 */
async function beyondCutBack(
  metadata: Pick<MetadataAccess, 'image' | 'caughtUp'>,
  { mode, state, topicName, index, highWatermark, log }: Partition,
  removed: RemovedRecords,
): Promise<RemovedRecords | undefined> {
  // After an unclean election, the leader may have had other records at these offsets.
  if (mode.kind !== 'standby' || log.lastEpoch < (state.uncleanEpoch ?? -1)) return removed;
  await metadata.caughtUp();
  const isOwn = ({ topic, partition }: SetAsideRange): boolean => topic === topicName && partition === index;
  const [stored, ...further] = [...(metadata.image().standby?.setAside.values() ?? [])].filter(isOwn);
  if (stored === undefined || further.length > 0 || stored.endOffset <= removed.startOffset) return removed;
  if (stored.endOffset >= removed.endOffset) return undefined;
  return { ...removed, startOffset: stored.endOffset as Offset, isCommitted: stored.endOffset < highWatermark };
}
