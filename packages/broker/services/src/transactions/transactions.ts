import type { RpcNetwork, TopicId } from '@ottla/base';
import type { LimitUsage } from '@ottla/metadata-core';
import { Deadlines } from '@ottla/partitions';
import { peerTransactionsService } from '@ottla/rpc';
import type { HostedCoordinator } from '../coordinators/hosted-coordinator.ts';
import type { GroupOffsetsService } from '../groups/group-offsets-service.ts';
import type { GroupsService } from '../groups/groups-service.ts';
import { PeerCallServer } from '../peers/peer-call-server.ts';
import { PeerCalls } from '../peers/peer-calls.ts';
import type { ServiceContext } from '../service-context.ts';
import { BlockedReaders } from './blocked-readers.ts';
import { type MarkerWriterContext, writeMarkers } from './marker-writer.ts';
import type { ProducersService } from './producers-service.ts';
import { TransactionAdminService } from './transaction-admin-service.ts';
import { TransactionCoordinators, type TransactionCoordinatorsContext } from './transaction-coordinators.ts';
import { TransactionsService } from './transactions-service.ts';
import { WriteGate } from './write-gate.ts';

/** The parts of the broker that transactions use. */
export interface TransactionsContext
  extends Omit<TransactionCoordinatorsContext, 'peers' | 'deadlines'>,
    ServiceContext<'metrics' | 'admission'> {
  readonly rpc?: Pick<RpcNetwork, 'channel'> | undefined;
  /** Undefined if the broker has no peer port. */
  readonly peerCallServer?: PeerCallServer | undefined;
  readonly producers: ProducersService;
  readonly groups: GroupsService;
  readonly groupOffsets: GroupOffsetsService;
}

/**
 * Connects the parts of transactions on one broker. Until the cluster has a transactional producer, they have no topic,
 * no timer and no connection.
 */
export class Transactions implements HostedCoordinator {
  readonly gate: WriteGate;
  readonly service: TransactionsService;
  readonly adminService: TransactionAdminService;
  readonly server: PeerCallServer;
  readonly peers: PeerCalls;
  readonly #coordinators: TransactionCoordinators;
  readonly #blocked: BlockedReaders;
  readonly #deadlines: Deadlines;

  constructor(parts: TransactionsContext) {
    const { nodeId, metadata, timers, groups, peerCallServer: server = new PeerCallServer() } = parts;
    this.#deadlines = new Deadlines(parts);
    const context = { ...parts, deadlines: this.#deadlines };
    this.server = server;
    this.peers = new PeerCalls({ ...context, rpc: parts.rpc, server });
    const coordinators = new TransactionCoordinators({ ...context, peers: this.peers });
    this.#coordinators = coordinators;
    this.gate = new WriteGate({
      enlist: (request) => {
        this.#watchIfUsed();
        return coordinators.enlist(request);
      },
      soon: (task) => timers.soon(task),
    });
    const markers: MarkerWriterContext = {
      ...context,
      gate: this.gate,
      endOffsets: (partition, batch, end) => groups.endTransaction(partition, batch, end),
    };
    this.#blocked = new BlockedReaders(context);
    this.service = new TransactionsService({ ...context, coordinators, gate: this.gate });
    this.adminService = new TransactionAdminService({
      ...markers,
      admission: parts.admission,
      coordinators,
      blocked: this.#blocked,
    });
    server.handle(peerTransactionsService.enlistPartitions, (request) => coordinators.enlistHere(request));
    server.handle(peerTransactionsService.writeMarkers, async (request) => ({
      codes: await writeMarkers(markers, request),
    }));
    server.attach({ nodeId, timers, clusterId: () => metadata.image().cluster.clusterId });
  }

  /** Partitions of a topic were opened or removed on this node. */
  topicChanged(topicId: TopicId): void {
    this.#coordinators.topicChanged(topicId);
    this.#watchIfUsed();
  }

  limitUsage(): LimitUsage {
    return this.#coordinators.limitUsage();
  }

  #watchIfUsed(): void {
    if (this.#coordinators.topic.partitions.length > 0) this.#blocked.watch();
  }

  /** The broker is stopping: requests that wait for markers or for a load fail. */
  endWaits(): void {
    this.#coordinators.endWaits();
  }

  /** Call this after the partitions are closed. */
  close(): void {
    this.#blocked.close();
    this.peers.close();
    this.server.close();
    this.#deadlines.expireAll();
  }
}
