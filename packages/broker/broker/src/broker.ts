import { type Admission, DiskSpace } from '@ottla/admission';
import { type NetworkAddress, nextTurn, type ProtocolOutcome, randomHex } from '@ottla/base';
import type { KafkaListener, KafkaListenerAddress } from '@ottla/kafka-listener';
import { type BrokerEndpoint, hasOtherHosts, whyKafkaIsClosed } from '@ottla/metadata-core';
import {
  countWithoutLeader,
  DiskReporter,
  MetadataPublisher,
  PartitionTable,
  Purgatory,
  Readiness,
  Registration,
  Replication,
} from '@ottla/partitions';
import {
  BrokerMetrics,
  type BrokerServices,
  ClockChecks,
  type DiskWatch,
  declareReadings,
  GroupLagMetrics,
  type HostedCoordinator,
  type LazyMirroring,
  LeaderSyncs,
  NodeClock,
  type RemoteStorage,
} from '@ottla/services';
import { admissionOf } from './admission-of.ts';
import type { Broker, BrokerOptions } from './broker-options.ts';
import { diskWatchOf } from './disk-watch-of.ts';
import { kafkaListenerOf } from './kafka-listener-of.ts';
import { leaveMsMax, partitionsClosedPerTurnMax, shutDownMsMax, stopGraceMsDefault } from './limits.ts';
import { nodeDefaults } from './node-defaults.ts';
import { reportOrphans } from './orphaned-logs.ts';
import { servicesOf } from './services-of.ts';
import { type BrokerSettings, brokerSettings } from './settings.ts';

/** Creates a broker. Nothing runs before `start`. */
export function createBroker(options: BrokerOptions): Broker {
  return new AssembledBroker(options);
}

class AssembledBroker implements Broker {
  readonly services: BrokerServices;
  readonly admission: Admission;
  readonly metrics: BrokerMetrics;
  readonly #options: BrokerOptions;
  /** The id of this process in the metadata. */
  readonly #incarnationId: string;
  readonly #partitions = new PartitionTable();
  readonly #diskSpace: DiskSpace;
  readonly #diskReporter: DiskReporter;
  readonly #leaderSyncs: LeaderSyncs;
  readonly #diskWatch: DiskWatch;
  readonly #waiting: Purgatory;
  readonly #publisher: MetadataPublisher;
  readonly #readiness: Readiness;
  readonly #registration: Registration;
  readonly #listener: KafkaListener;
  readonly #groupLag: GroupLagMetrics;
  readonly #replication: Replication | undefined;
  readonly #coordinators: readonly HostedCoordinator[];
  readonly #storage: RemoteStorage | undefined;
  readonly #mirroring: LazyMirroring;
  readonly #clockChecks: ClockChecks | undefined;
  #unsubscribe: (() => void) | undefined;
  #hasOpenedLogs = false;
  readonly #listenerConnections = new Map<string, () => number>();

  constructor(options: BrokerOptions) {
    this.#options = options;
    this.#incarnationId = randomHex(options.platform.randomness);
    const settings = brokerSettings(options.settings);
    this.admission = admissionOf(options, settings);
    this.#diskSpace = new DiskSpace({
      ...options,
      ...options.platform,
      minFreeBytes: settings.minFreeBytes,
      changed: () => this.#spaceChanged(),
    });
    this.#diskReporter = new DiskReporter({
      ...options.platform,
      ...options,
      defaults: nodeDefaults(options.settings, options.nodeId),
      reserveBytes: () => this.#diskSpace.minBytes,
      logsSettled: () => this.#publisher.settled(),
    });
    this.metrics = new BrokerMetrics(options.platform.metrics, options.platform.clock);
    this.#waiting = new Purgatory(options.platform, settings.memory.parkedRequests);
    // An ACL change wakes waiting fetches to authorize them again. Allowed ones keep waiting: kafka-go takes an early empty response for a
    // timeout.
    this.admission.authorizer.onChange(() => this.#waiting.wakeReads());
    this.admission.authorizer.onChange(() => this.admission.openCalls.recheck());
    this.#readiness = new Readiness(this.#waiting, (topicId) => this.#publisher.isReady(topicId));
    this.#replication = this.#makeReplication(settings);
    this.#publisher = this.#makePublisher(settings);
    this.#registration = this.#makeRegistration(settings);
    const { services, coordinators, peers, server, holds, mirroring } = servicesOf(options, settings, {
      partitions: this.#partitions,
      admission: this.admission,
      diskSpace: this.#diskSpace,
      waiting: this.#waiting,
      readiness: this.#readiness,
      refusals: this.metrics.refusals,
      repairs: this.#replication?.repairs,
      setAside: this.#replication?.setAside,
      isSilent: () => this.#registration.isSilent,
      clockProblem: () => this.#clockChecks?.problem,
      hungDisks: () => this.#diskWatch.hungDisks,
      storage: () => this.#storage,
    });
    this.services = services;
    this.#leaderSyncs = new LeaderSyncs(peers, server, this.#partitions);
    this.#coordinators = coordinators;
    this.#mirroring = mirroring;
    const { nodeId, metadata } = options;
    const defaults = nodeDefaults(options.settings, nodeId);
    const { clock } = options.platform;
    const isRegistered = (): boolean => this.#isRegistered;
    if (clock instanceof NodeClock && options.registers !== false)
      this.#clockChecks = new ClockChecks({
        ...options.platform,
        clock,
        nodeId,
        metadata,
        peers,
        server,
        isRegistered,
      });
    this.#storage = options.remoteStorage?.({
      clock,
      nodeId,
      metadata,
      defaults,
      peers,
      server,
      holds,
      restorePositions: (request) => services.groups.restorePositions(request),
    });
    this.#listener = kafkaListenerOf(options, settings, this);
    const withdrawn = { admission: this.admission, registration: this.#registration, listener: this.#listener };
    this.#diskWatch = diskWatchOf(options, { ...withdrawn, peers, server, timeoutMs: settings.diskHangTimeoutMs });
    this.#groupLag = new GroupLagMetrics(options.platform.metrics, {
      ...options.platform,
      nodeId: options.nodeId,
      metadata: options.metadata,
      peers,
      server,
      services,
    });
    this.watchConnections('kafka', () => this.#listener.connections.size);
    declareReadings(options.platform.metrics, {
      logManager: options.logManager,
      partitions: this.#partitions,
      waiting: this.#waiting,
      admission: this.admission,
      diskSpace: this.#diskSpace,
      connections: this.#listenerConnections,
      brokers: () => options.metadata.image().brokers.values(),
      isReady: () => (options.registers === false ? undefined : this.ready),
      withoutLeader: () => countWithoutLeader(options.metadata.image()),
    });
  }

  get isClockJumpUnconfirmed(): boolean {
    const { clock } = this.#options.platform;
    return clock instanceof NodeClock && clock.state.jump !== undefined;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  get ready(): boolean {
    return this.notReadyBecause === undefined;
  }

  get diskProblem(): string | undefined {
    return this.#diskWatch.problem;
  }

  get notReadyBecause(): string | undefined {
    if (this.diskProblem !== undefined) return this.diskProblem;
    return this.#hasOpenedLogs ? (this.#registration.problem ?? this.#listener.problem) : 'the broker opens its logs';
  }

  async measureGroups(): Promise<void> {
    await Promise.all([this.#groupLag.measure(), this.services.queues.metrics.measure()]);
  }

  keepHistory(): void {
    this.services.history.start({
      takeWritten: () => this.metrics.traffic.takeWritten(),
      takeJobs: () => this.services.queues.takeJobSamples(),
      lags: () => this.#groupLag.distances(),
    });
  }

  watchConnections(listener: string, count: () => number): void {
    this.#listenerConnections.set(listener, count);
  }

  async start(): Promise<void> {
    this.#clockChecks?.start();
    await this.#diskSpace.start();
    if (this.#storage !== undefined) await this.#storage.start();
    this.#unsubscribe = this.#options.metadata.subscribe((delta, image) => {
      this.admission.authorizer.follow(delta, image);
      if (delta.credentials.length > 0) this.admission.openCalls.recheck();
      // When this cluster becomes a standby, disconnect clients first. Its partitions would give them errors that they do not retry.
      if (delta.standby?.before?.phase !== delta.standby?.after?.phase) {
        this.admission.openCalls.recheck();
        this.#listener.sendClientsAway(whyKafkaIsClosed(image));
      }
      this.#publisher.publish(delta, image);
      this.#registration.follow(delta);
      this.#replication?.follow(delta);
      this.#diskReporter.follow(delta);
      this.#mirroring.follow(delta);
      if (delta.standby !== undefined) void this.services.standby.loadIfPaired();
      if (delta.standby?.before?.phase !== delta.standby?.after?.phase) this.services.producers.dropIds();
      if (delta.brokers.length > 0) this.#clockChecks?.compareIfDue();
      for (const coordinator of this.#coordinators) coordinator.follow?.(delta);
    });
    await this.#publisher.settled();
    this.#publisher.removeFormerReplicas();
    reportOrphans(this.#options);
    if (this.#options.metadata.image().standby !== undefined) await this.services.standby.loadIfPaired();
    this.#hasOpenedLogs = true;
    this.#diskWatch.start();
  }

  listenKafka(host: string, port: number, address?: KafkaListenerAddress): Promise<NetworkAddress> {
    return this.#listener.listen(host, port, address);
  }

  register(endpoints: readonly BrokerEndpoint[]): Promise<ProtocolOutcome> {
    return this.#registration.begin(endpoints);
  }

  async saveLastPoint(timeoutMs: number): Promise<void> {
    await this.#storage?.saveLastPoint(timeoutMs);
  }

  async prepareStop(): Promise<void> {
    this.services.produce.appendWaiting();
    this.#clockChecks?.close();
    this.services.history.close();
    this.#mirroring.close();
    this.services.standby.close();
    await this.#replication?.prepareStop();
    this.#waiting.endReads();
    for (const coordinator of this.#coordinators) coordinator.endWaits();
    await this.#registration.shutDown(shutDownMsMax);
  }

  async stop(graceMs: number = stopGraceMsDefault): Promise<void> {
    await this.prepareStop();
    await this.#listener.close(graceMs);
    this.services.produce.appendWaiting();
    this.#storage?.close();
    this.#diskSpace.close();
    this.#diskReporter.close();
    this.#waiting.close();
    await this.#registration.leave(leaveMsMax);
    await this.#diskWatch.close();
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    await this.#publisher.settled();
    this.#replication?.close();
    await this.#closePartitions();
    for (const coordinator of this.#coordinators) coordinator.close();
    this.admission.audit.close();
  }

  /** Closes a few partitions in each turn, so that other work is not blocked. */
  async #closePartitions(): Promise<void> {
    let closed = 0;
    for (const partition of [...this.#partitions]) {
      partition.close();
      closed += 1;
      if (closed % partitionsClosedPerTurnMax === 0) await nextTurn(this.#options.platform.timers);
    }
  }

  /** Whether the metadata has the registration of this process. */
  get #isRegistered(): boolean {
    const { metadata, nodeId } = this.#options;
    return metadata.image().brokers.get(nodeId)?.incarnationId === this.#incarnationId;
  }

  #spaceChanged(): void {
    this.#replication?.spaceChanged();
    if (this.#diskSpace.refusal === undefined) this.#publisher.openOffline();
  }

  #makeReplication({ replicaLagMsMax }: BrokerSettings): Replication | undefined {
    const { rpc, nodeId, metadata, platform, replicationServer: server, settings } = this.#options;
    if (rpc === undefined) return undefined;
    const lacksSpace = (): boolean => this.#diskSpace.refusal !== undefined;
    const parts = { rpc, nodeId, metadata, platform, server, partitions: this.#partitions, lacksSpace };
    return new Replication({
      ...parts,
      replicaLagMsMax,
      logDirectory: this.#options.logDirectory,
      isRegistered: () => this.#isRegistered,
      wasReplaced: () => this.#options.marker?.wasBehind === true,
      defaults: nodeDefaults(settings, nodeId),
      logManager: this.#options.logManager,
      spareBytes: () =>
        this.#diskSpace.freeBytes < 0 ? Infinity : this.#diskSpace.freeBytes - this.#diskSpace.minBytes,
      logsOpened: () => this.#publisher.through(),
      replaceLog: (topicId, index) => this.#publisher.replaceLog(topicId, index),
      syncLeader: ({ topicId, partition }, state) => this.#leaderSyncs.request(topicId, partition, state),
    });
  }

  #makePublisher(settings: BrokerSettings): MetadataPublisher {
    const { nodeId, metadata, logManager, platform } = this.#options;
    return new MetadataPublisher({
      nodeId,
      metadata,
      logManager,
      partitions: this.#partitions,
      logger: platform.logger,
      defaults: nodeDefaults(this.#options.settings, nodeId),
      producerIdExpirationMs: settings.producerIdExpirationMs,
      retentionCheckIntervalMs: settings.retentionCheckIntervalMs,
      traffic: this.metrics.traffic,
      diskSpace: this.#diskSpace,
      soon: (task) => platform.timers.soon(task),
      nowMs: () => platform.clock.monotonicMs(),
      roleChanged: (partition) => {
        this.#replication?.roleChanged(partition);
        this.#mirroring.roleChanged(partition);
        this.services.keys.indexes.partitionChanged(partition);
      },
      isRegistered: () => this.#isRegistered,
      // Retention waits for current metadata, with two exceptions for a full volume, which only retention can free. A single node cannot
      // register then, and brokers on a single host have no metadata leader, because the volume also stops the only voter.
      hasCurrentMetadata: () =>
        metadata.image().brokers.size <= 1 ||
        (this.#isRegistered && !this.#registration.isSilent) ||
        (this.#diskSpace.refusal !== undefined && !hasOtherHosts(metadata.image(), nodeId)),
      tiersOf: (partition) => this.#storage?.tiersOf(partition),
      rules: this.#options.replicationRules,
      quotasChanged: (quotas) => this.admission.quotas.update(quotas),
      topicChanged: (topicId) => {
        for (const coordinator of this.#coordinators) coordinator.topicChanged(topicId);
        this.#readiness.check(topicId);
      },
    });
  }

  #makeRegistration({ rack, hostId, sessionTimeoutMs, heartbeatIntervalMs }: BrokerSettings): Registration {
    const { nodeId, directoryId, metadata, platform, logManager, settings } = this.#options;
    return new Registration({
      self: { id: nodeId, directoryId, incarnationId: this.#incarnationId },
      metadata,
      platform,
      rack,
      hostId,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      logsOpen: () => {
        this.#publisher.openMissing();
        return this.#publisher.through();
      },
      marker: this.#options.marker,
      missingLogs: () => this.#publisher.missingLogs,
      settings: nodeDefaults(settings, nodeId).texts,
      hasBucket: this.#options.remoteStorage !== undefined,
      stoppedCleanly: logManager.isComplete,
      registered: () => logManager.noteLossReported(),
      silent: () => this.#waiting.expireReads(),
    });
  }
}
