import type { DiskSpace } from '@ottla/admission';
import type { NetworkAddress, Timers } from '@ottla/base';
import type { LogManager } from '@ottla/log';
import { type Caller, clusterResource } from '@ottla/login';
import { whyKafkaIsClosed } from '@ottla/metadata-core';
import {
  countLed,
  countWithoutLeader,
  type DamagedReplica,
  damagedReplicas,
  failure,
  type LedPartitions,
  type ReplicaRepairs,
  type SetAsideRecords,
  type Submitted,
} from '@ottla/partitions';
import type { HungDisk } from '../disk/disk-watch.ts';
import { damagedReplicasShownMax, diskExaminationMsMax, unfreedLogsShownMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import type { ClusterContext, ClusterService } from './cluster-service.ts';
import { flawFindings } from './flaw-findings.ts';
import { listenerFindings } from './listener-findings.ts';
import type { MayDescribe, NodeFinding } from './node-finding.ts';
import { formerReplicaFindings, orphanFindings } from './orphan-findings.ts';
import { OutdatedClients } from './outdated-clients.ts';

export interface DiagnosisContext extends ServiceContext<'clock'>, Omit<ClusterContext, 'randomness'> {
  readonly diskSpace: Pick<DiskSpace, 'minBytes'>;
  readonly clockProblem: () => string | undefined;
  readonly timers: Pick<Timers, 'after'>;
  readonly hungDisks: () => readonly HungDisk[];
  readonly handlesMax?: number | undefined;
  /** Measures some syncs in the log directory, in milliseconds. Undefined if the logs are in memory. */
  readonly measureSyncs?: (() => Promise<readonly number[]>) | undefined;
  readonly findings?: (mayDescribe: MayDescribe) => readonly NodeFinding[];
  readonly openPorts?: readonly string[];
  readonly readPath?: NodeExamination['readPath'];
  readonly probePeers?: () => Promise<NodeExamination['peers']>;
  readonly examineMetadata?: () => Promise<readonly NodeFinding[]>;
  readonly examineDirectory?: () => Promise<readonly NodeFinding[]>;
  readonly cluster: ClusterService;
  readonly limits: { findings(): readonly NodeFinding[] };
  readonly logManager: Pick<LogManager, 'logs' | 'offline' | 'setAsideLogs'>;
  /** Undefined if the broker does not replicate. */
  readonly repairs?: ReplicaRepairs | undefined;
  readonly setAside?: SetAsideRecords | undefined;
}

/** Numbers of partitions. `withoutLeader` counts those of the whole cluster, and the others count those of this node. */
export interface PartitionHealth extends Readonly<LedPartitions> {
  readonly withoutLeader: number;
  readonly failed: number;
}

/** The state of a node and its machine. */
export interface NodeExamination {
  readonly nodeId: number;
  readonly version: string;
  readonly timeMs: number;
  readonly expiryPausedBecause: string;
  readonly openFilesMax: number | undefined;
  readonly disk: {
    readonly directory: string;
    readonly freeBytes: number;
    readonly volumeBytes: number;
    readonly minFreeBytes: number;
    readonly syncMs: readonly number[];
  };
  readonly hungDisks: readonly HungDisk[];
  readonly partitions: PartitionHealth;
  readonly kafka: Partial<NetworkAddress> | undefined;
  readonly findings: readonly NodeFinding[];
  readonly openPorts: readonly string[];
  readonly readPath: { readonly usesSendfile: boolean; readonly reason: string } | undefined;
  /** The other members. `fault` is empty if this node reaches their peer port. */
  readonly peers: readonly { readonly nodeId: number; readonly fault: string }[];
  readonly damagedReplicas: readonly (Omit<DamagedReplica, 'topicId'> & { readonly topic: string })[];
  readonly damagedReplicasOmitted: number;
}

const closedKafkaPorts: NodeFinding = {
  level: 'ok',
  check: 'Kafka ports',
  found: 'closed until this site is the primary',
  remedy: '',
};

/** Examines this node for `ottla doctor`. */
export class DiagnosisService {
  readonly outdatedClients: OutdatedClients;
  readonly #context: DiagnosisContext;
  /** Callers at the same time share one measurement, so that they do not slow down the disk. */
  #measuring: Promise<readonly number[]> | undefined;

  constructor(context: DiagnosisContext) {
    this.#context = context;
    this.outdatedClients = new OutdatedClients(context.clock);
  }

  async examine(caller: Caller): Promise<Submitted<NodeExamination>> {
    const { admission, metadata, version, clock, handlesMax, cluster, openPorts = [] } = this.#context;
    const refusal = admission.refusal(caller, 'describe', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    const [disk, peers = [], ofMetadata = []] = await Promise.all([
      this.#examineDiskWithTimeout(),
      this.#context.probePeers?.(),
      this.#context.examineMetadata?.(),
    ]);
    // On a hung disk, these checks would hang too.
    const ofDirectory = (disk && (await this.#context.examineDirectory?.())) ?? [];
    const { nodeId } = metadata.quorum.local();
    const options = { includeFenced: true, through: caller.through };
    const self = cluster.describe('kafka', options).nodes.find(({ id }) => id === nodeId);
    // Omit the Kafka address while the port is closed on purpose. The client would try it, and report a wrong setting.
    const isKafkaClosed = whyKafkaIsClosed(metadata.image()) !== undefined;
    const kafka = isKafkaClosed || self?.port === undefined ? undefined : { host: self.host ?? '', port: self.port };
    const partitions = this.#partitionHealth();
    const { readPath, logManager, logDirectory } = this.#context;
    const reply: NodeExamination = {
      nodeId,
      version,
      timeMs: clock.wallMs(),
      expiryPausedBecause: this.#context.clockProblem() ?? '',
      openFilesMax: handlesMax,
      ...this.#withHungDisks(nodeId, disk),
      partitions,
      kafka,
      findings: [
        ...(this.#context.findings?.((resource) => admission.permits(caller, 'describe', resource)) ?? []),
        ...ofMetadata,
        ...ofDirectory,
        ...(isKafkaClosed ? [closedKafkaPorts] : []),
        ...this.#outdatedMetadataFindings(),
        ...this.#unfreedSpaceFindings(caller),
        ...this.#flawedBatchFindings(caller),
        ...this.#context.limits.findings(),
        ...this.outdatedClients.findings(),
        ...this.#unprotectedAclFindings(),
        ...listenerFindings([...metadata.image().brokers.values()], nodeId),
        ...formerReplicaFindings(logManager.logs.values(), metadata.image(), nodeId, logDirectory),
        ...orphanFindings(logManager.logs.values(), metadata.image(), logDirectory),
      ],
      openPorts,
      readPath,
      peers,
      ...this.#damagedReplicaReport(caller),
    };
    return { ok: true, reply };
  }

  /** The damaged replicas of this node. A topic is shown by its id if the caller may not describe it. */
  #damagedReplicaReport(caller: Caller): Pick<NodeExamination, 'damagedReplicas' | 'damagedReplicasOmitted'> {
    const { logManager, repairs, clock, metadata, admission } = this.#context;
    const all = damagedReplicas(logManager, repairs, clock.wallMs(), this.#context.setAside);
    const shown = all.slice(0, damagedReplicasShownMax).map(({ topicId, ...replica }) => {
      const name = metadata.image().topics.get(topicId)?.name;
      const isVisible = name !== undefined && admission.permits(caller, 'describe', { kind: 'topic', name });
      return { ...replica, topic: isVisible ? name : topicId };
    });
    return { damagedReplicas: shown, damagedReplicasOmitted: all.length - shown.length };
  }

  /** Reports leaders whose epoch is below that of their log. This happens if old metadata is restored without a new generation. */
  #outdatedMetadataFindings(): NodeFinding[] {
    const { partitions, metadata } = this.#context;
    const { length } = [...partitions].filter(
      ({ isLeader, leaderEpoch, log }) => isLeader && leaderEpoch < log.lastEpoch,
    );
    if (length === 0) return [];
    const found = `the metadata is older than the logs of partitions (${length}), which therefore refuse writes`;
    const remedy = `if it is from a copy, stop all voters, and start them with --cluster-generation ${metadata.image().generation.number + 1}`;
    return [{ level: 'problem', check: 'leader epochs', found, remedy }];
  }

  #flawedBatchFindings(caller: Caller): NodeFinding[] {
    const { partitions, admission } = this.#context;
    return flawFindings(
      [...partitions].filter(
        ({ log, topicName: name }) =>
          log.flawedBatches.length > 0 && admission.permits(caller, 'describe', { kind: 'topic', name }),
      ),
    );
  }

  /** Warns if every user may change the ACLs, because the rules for topics then protect nothing. */
  #unprotectedAclFindings(): NodeFinding[] {
    const { authorizer } = this.#context.admission;
    const ground = authorizer.groundOf({ principal: { kind: 'user', name: '' }, host: '' }, 'alter', clusterResource);
    if (ground !== 'noAcls' || !authorizer.allows(ground)) return [];
    const found =
      'every user may change the ACLs, because allow.everyone.if.no.acl.found is true and the cluster has no rule';
    const remedy = 'give your administrators a rule for the cluster with "ottla acl grant"';
    return [{ level: 'warning', check: 'access to the cluster', found, remedy }];
  }

  /** Reports deleted records that still use disk space, so that the operator learns why the space is not free. */
  #unfreedSpaceFindings(caller: Caller): NodeFinding[] {
    const { partitions, admission } = this.#context;
    return [...partitions]
      .flatMap(({ topicName: name, index, log: { unfreed } }) =>
        unfreed === undefined ? [] : { name, index, ...unfreed },
      )
      .filter(({ name }) => admission.permits(caller, 'describe', { kind: 'topic', name }))
      .sort((one, other) => other.bytes - one.bytes)
      .slice(0, unfreedLogsShownMax)
      .map(({ name, index, bytes, endOffset }) => ({
        level: 'warning',
        check: 'deleted records',
        found: `${(bytes / 2 ** 20).toFixed(1)} MiB of partition ${index} of ${name} are not free yet, because the rest of their file is too large to copy`,
        remedy: `delete more of its records; the whole file goes with those before offset ${endOffset}`,
      }));
  }

  /** Examines the disk; undefined if that takes too long. If the whole request timed out, the client would blame this node's address. */
  #examineDiskWithTimeout(): Promise<NodeExamination['disk'] | undefined> {
    return new Promise((resolve) => {
      const timer = this.#context.timers.after(diskExaminationMsMax, () => resolve(undefined));
      void this.#disk().then((disk) => {
        timer.cancel();
        resolve(disk);
      });
    });
  }

  #withHungDisks(
    nodeId: number,
    disk: NodeExamination['disk'] | undefined,
  ): Pick<NodeExamination, 'disk' | 'hungDisks'> {
    const { logDirectory: directory, diskSpace } = this.#context;
    const hungDisks = this.#context.hungDisks();
    if (disk !== undefined) return { disk, hungDisks };
    const problem = `the disk of ${directory} has not completed a few syncs in ${diskExaminationMsMax / 1000} s`;
    return {
      disk: { directory, freeBytes: -1, volumeBytes: -1, minFreeBytes: diskSpace.minBytes, syncMs: [] },
      hungDisks: hungDisks.some((hung) => hung.nodeId === nodeId) ? hungDisks : [{ nodeId, problem }, ...hungDisks],
    };
  }

  async #disk(): Promise<NodeExamination['disk']> {
    const { freeBytes, volumeBytes, diskSpace, logDirectory } = this.#context;
    this.#measuring ??= this.#measure();
    const [syncMs, free, volume] = await Promise.all([
      this.#measuring,
      freeBytes().catch(() => -1),
      volumeBytes().catch(() => -1),
    ]);
    return { directory: logDirectory, freeBytes: free, volumeBytes: volume, minFreeBytes: diskSpace.minBytes, syncMs };
  }

  /** Measures some syncs. Never rejects: without figures, for example on a full disk, the rest of the examination is still useful. */
  async #measure(): Promise<readonly number[]> {
    const times = await this.#context.measureSyncs?.().catch(() => []);
    this.#measuring = undefined;
    return times ?? [];
  }

  #partitionHealth(): PartitionHealth {
    const { metadata, partitions, logManager } = this.#context;
    let failed = logManager.offline.length;
    for (const { log } of partitions) if (log.state === 'failed') failed += 1;
    return { withoutLeader: countWithoutLeader(metadata.image()), failed, ...countLed(partitions) };
  }
}
