import { ErrorCode, type ResolvedSettings, ThrottledLog, type TopicId } from '@ottla/base';
import {
  newTransactionalIdsShare,
  partitionOfGroup,
  type RequestId,
  type Transaction,
  TransactionCoordinator,
  type TransactionInput,
  type TransactionMarkers,
  type TransactionMemory,
  type TransactionPartition,
  type TransactionReplies,
  type TransactionReply,
} from '@ottla/coordinators';
import { type LimitUsage, topicByName } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import { type EnlistPartitionsRequest, type EnlistPartitionsResponse, peerTransactionsService } from '@ottla/rpc';
import type { ActiveContext } from '../coordinators/active-coordinator.ts';
import { CoordinatorRuntime } from '../coordinators/coordinator-runtime.ts';
import { InternalTopic } from '../coordinators/internal-topic.ts';
import { LoadQueue } from '../coordinators/load-queue.ts';
import { transactionHeapShare } from '../limits.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { ServiceContext } from '../service-context.ts';
import { sendMarkers } from './marker-sender.ts';
import type { ProducersService } from './producers-service.ts';
import { transactionSettings, transactionTopicSettings } from './transaction-settings.ts';

/** The topic with the state of the transactional ids. */
export const transactionTopicName = '__transaction_state';

export interface TransactionCoordinatorsContext
  extends ActiveContext,
    ServiceContext<'nodeId' | 'metadata' | 'partitions' | 'readiness' | 'defaults' | 'logger' | 'randomness'> {
  readonly settings: ResolvedSettings;
  readonly peers: PeerCalls;
  readonly producers: Pick<ProducersService, 'takeId'>;
  /** The limit of the heap. Default: none. */
  readonly heapBytesMax?: number | undefined;
}

/** A request about one transactional id. */
type RequestKind = Exclude<keyof TransactionReplies, 'list'>;
type Request<Kind extends RequestKind> = Omit<Extract<TransactionInput, { kind: Kind }>, 'kind' | 'to'>;

/** Why a request is refused with POLICY_VIOLATION. */
export const noMemoryMessage =
  'The coordinator has no memory for more transactional ids or partitions: reuse transactional ids, lower transactional.id.expiration.ms, or start the node with a larger heap.';

/** The transaction coordinators of this node, and the way to those of other nodes. It checks no permissions. */
export class TransactionCoordinators {
  readonly topic: InternalTopic;
  readonly idExpirationMs: number;
  readonly #context: TransactionCoordinatorsContext;
  readonly #runtime: CoordinatorRuntime<TransactionInput, TransactionReply, TransactionMarkers>;
  readonly #memory: TransactionMemory;
  readonly #problems: ThrottledLog;

  constructor(context: TransactionCoordinatorsContext) {
    this.#context = context;
    this.#memory = {
      bytesMax: (context.heapBytesMax ?? Infinity) * transactionHeapShare,
      usedBytes: 0,
      evictableBytes: 0,
    };
    this.#problems = new ThrottledLog(context.logger, context.clock);
    const settings = transactionSettings(context.settings);
    this.idExpirationMs = settings.idExpirationMs;
    const senderContext = { ...context, problems: this.#problems };
    this.#runtime = new CoordinatorRuntime({
      ...context,
      topic: transactionTopicName,
      loads: new LoadQueue(),
      create: () => new TransactionCoordinator(settings, () => context.producers.takeId(), this.#memory),
      send: (markers, sender) => void sendMarkers(senderContext, markers, sender),
    });
    this.topic = new InternalTopic(transactionTopicName, transactionTopicSettings(context.settings), context);
  }

  /** The memory in use for transactional ids. Evictable ids do not count, because they make room for new ones. */
  limitUsage(): LimitUsage {
    const { usedBytes, evictableBytes, bytesMax } = this.#memory;
    return {
      limit: 'transaction_memory',
      unit: 'bytes of memory for transactional ids',
      used: usedBytes - evictableBytes,
      max: bytesMax * newTransactionalIdsShare,
      remedy:
        'new transactional ids will be rejected; reuse ids, lower transactional.id.expiration.ms, or start the node with a larger heap',
    };
  }

  /** Partitions of a topic were opened or removed on this node. */
  topicChanged(topicId: TopicId): void {
    if (this.#context.partitions.topicWithId(topicId)?.name === transactionTopicName) this.#runtime.partitionsOpened();
  }

  /** The partition of a transactional id. Kafka uses the same hash as for groups. */
  partitionOf(transactionalId: string): number {
    return partitionOfGroup(transactionalId, this.topic.partitions.length);
  }

  /** Passes a request to the coordinator on this node. Only `init` waits if the coordinator is still loading its log. */
  ask<Kind extends RequestKind>(kind: Kind, request: Request<Kind>): Promise<Submitted<TransactionReplies[Kind]>> {
    if (this.topic.partitions.length === 0) return Promise.resolve(failure(ErrorCode.NOT_COORDINATOR));
    const partition = this.partitionOf((request as Request<'describe'>).transactionalId);
    const input = (to: RequestId): TransactionInput => ({ ...request, kind, to }) as unknown as TransactionInput;
    return new Promise((resolve) => {
      const receiver = {
        replied: (reply: TransactionReply): void => {
          if (lacksMemory(reply))
            this.#problems.warn('memory', 'transactions.memory.full', { ...this.#memory, hint: noMemoryMessage });
          // The coordinator responds to each kind of request with its own kind of reply.
          resolve({ ok: true, reply: reply as TransactionReplies[Kind] });
        },
        failed: (error: ErrorCode): void => resolve(failure(error)),
      };
      if (kind === 'init') this.#runtime.askLoaded(partition, input, receiver);
      else this.#runtime.ask(partition, input, receiver);
    });
  }

  /** All transactional ids of this node. */
  list(): Submitted<readonly Transaction[]> {
    const lists: (readonly Transaction[])[] = [];
    const errors: ErrorCode[] = [];
    // The coordinators serve this request immediately.
    for (const index of this.topic.partitions.keys())
      this.#runtime.ask(index, (to) => ({ kind: 'list', to }), {
        replied: (reply) => void lists.push(reply as TransactionReplies['list']),
        failed: (code) => void errors.push(code),
      });
    const error = errors.find((code) => code !== ErrorCode.NOT_COORDINATOR);
    return error === undefined ? { ok: true, reply: lists.flat() } : failure(error);
  }

  /** Whether the metadata of this node has the partition. */
  knows({ topic, partition }: TransactionPartition): boolean {
    return topicByName(this.#context.metadata.image(), topic)?.partitions[partition] !== undefined;
  }

  /** Adds or verifies partitions at the coordinator on this node. */
  async enlistHere(request: EnlistPartitionsRequest): Promise<EnlistPartitionsResponse> {
    const coordinatorEpoch = this.topic.partitions[this.partitionOf(request.transactionalId)]?.leaderEpoch ?? -1;
    // A partition that is missing in the metadata counts as deleted, and would get no marker.
    const result = request.partitions.every((one) => this.knows(one))
      ? await this.ask('enlist', request)
      : failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    return { codes: result.ok ? result.reply : request.partitions.map(() => result.outcome.code), coordinatorEpoch };
  }

  /** Like `enlistHere`, but sends the request to whichever node is the coordinator. Undefined if it gave no response. */
  async enlist(request: EnlistPartitionsRequest): Promise<EnlistPartitionsResponse | undefined> {
    const leader = this.topic.partitions[this.partitionOf(request.transactionalId)]?.leader;
    if (leader === undefined) return undefined;
    return this.#context.peers.call(leader, peerTransactionsService.enlistPartitions, request);
  }

  /** The broker is stopping: requests that wait for markers or for a load fail. */
  endWaits(): void {
    this.#runtime.endWaits();
  }
}

function lacksMemory(reply: TransactionReply): boolean {
  if (typeof reply !== 'object') return false;
  return ('error' in reply ? reply.error : 'length' in reply && reply[0]) === ErrorCode.POLICY_VIOLATION;
}
