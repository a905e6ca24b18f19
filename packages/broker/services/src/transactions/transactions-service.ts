import { nodeCaller } from '@ottla/admission';
import { describeError, ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import {
  type EndInput,
  type IdentityReply,
  type InitInput,
  idExpirationMsOf,
  type ProducerEpoch,
  partitionOfGroup,
  type TransactionPartition,
  transactionalIdCharsMax,
} from '@ottla/coordinators';
import type { Caller, Operation } from '@ottla/login';
import { isInternalTopic, levelProblem, topicByName } from '@ottla/metadata-core';
import { failure, findPartition, type Submitted, topicNamed } from '@ottla/partitions';
import type { GroupOffsetsService } from '../groups/group-offsets-service.ts';
import { type GroupsService, offsetsTopicName } from '../groups/groups-service.ts';
import type { CommitRequest, GroupCoordinatorNode } from '../groups/groups-types.ts';
import type { ServiceContext } from '../service-context.ts';
import { type ProducerIdentity, type ProducersService, refused } from './producers-service.ts';
import { noMemoryMessage, type TransactionCoordinators } from './transaction-coordinators.ts';
import type { TransactionWriter, WriteGate } from './write-gate.ts';

export interface TransactionsServiceContext extends ServiceContext<'metadata' | 'partitions' | 'admission'> {
  readonly producers: ProducersService;
  readonly groups: GroupsService;
  readonly groupOffsets: GroupOffsetsService;
  readonly coordinators: TransactionCoordinators;
  readonly gate: WriteGate;
}

interface TransactionalProducer extends ProducerEpoch {
  readonly transactionalId: string;
}

/** The requests of transactional producers, except the writes of records. */
export class TransactionsService {
  readonly #context: TransactionsServiceContext;

  constructor(context: TransactionsServiceContext) {
    this.#context = context;
  }

  /** The time without a transaction after which this broker lets the id expire. */
  idExpirationMs(transactionalId: string): number {
    return idExpirationMsOf(transactionalId, this.#context.coordinators.idExpirationMs);
  }

  /** The broker that coordinates a transactional id. The first call creates the topic, and waits until it is ready. */
  async findCoordinator(caller: Caller, transactionalId: string): Promise<GroupCoordinatorNode> {
    const { coordinators } = this.#context;
    const unknown = { nodeId: -1, partition: -1 };
    const refusal = transactionRefusal(this.#context, caller, 'describe', transactionalId);
    if (refusal !== undefined) return { ...unknown, error: refusal.code, message: refusal.message };
    const error = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const problem = await coordinators.topic.ensure();
    if (problem !== undefined) return { ...unknown, error, message: problem };
    const partition = coordinators.partitionOf(transactionalId);
    const nodeId = coordinators.topic.partitions[partition]?.leader ?? -1;
    if (nodeId < 0) return { ...unknown, error, message: describeError(error).sentence };
    return { error: ErrorCode.NONE, message: '', nodeId, partition };
  }

  /** Fences earlier producers of the transactional id, and aborts their open transaction. */
  async init(caller: Caller, request: Omit<InitInput, 'kind' | 'to'>): Promise<ProducerIdentity> {
    const refusal = transactionRefusal(this.#context, caller, 'write', request.transactionalId);
    if (refusal !== undefined) return refused(refusal);
    if (request.producerId < 0 !== request.producerEpoch < 0)
      return refused(outcome(ErrorCode.INVALID_REQUEST, 'Send both the producer id and the epoch, or -1 for both.'));
    // Fetch a block of producer ids first. A failure is ignored here, because the coordinator may not need a new id.
    await this.#context.producers.stockIds();
    return identityOf(await this.#context.coordinators.ask('init', request));
  }

  /** Adds partitions to the transaction: all, or none. Resolves with a code for each. */
  async addPartitions(
    caller: Caller,
    writer: TransactionWriter,
    partitions: readonly TransactionPartition[],
  ): Promise<readonly ErrorCode[]> {
    const { admission, coordinators } = this.#context;
    const refusal = transactionRefusal(this.#context, caller, 'write', writer.transactionalId);
    if (refusal !== undefined) return partitions.map(() => refusal.code);
    const codes = partitions.map((one) => {
      if (isInternalTopic(one.topic) || !admission.authorize(caller, 'write', { kind: 'topic', name: one.topic }))
        return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      return coordinators.knows(one) ? ErrorCode.OPERATION_NOT_ATTEMPTED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    });
    if (codes.some((code) => code !== ErrorCode.OPERATION_NOT_ATTEMPTED)) return codes;
    const result = await coordinators.ask('enlist', { ...writer, partitions });
    return result.ok ? result.reply : partitions.map(() => result.outcome.code);
  }

  /** Adds the partition of `__consumer_offsets` that has the offsets of a group. */
  async addOffsets(caller: Caller, producer: TransactionalProducer, groupId: string): Promise<ErrorCode> {
    const refusal = this.#offsetsRefusal(caller, producer, groupId);
    if (refusal !== undefined) return refusal;
    const { partition } = await this.#context.groups.findCoordinator(nodeCaller, groupId);
    // This error does not make the producer look up its own coordinator.
    if (partition < 0) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    const partitions = [{ topic: offsetsTopicName, partition }];
    const result = await this.#context.coordinators.ask('enlist', { ...producer, partitions, verifyOnly: false });
    return result.ok ? (result.reply[0] ?? ErrorCode.NONE) : result.outcome.code;
  }

  /** Writes offsets that count when the transaction commits. This node must coordinate the group. */
  commitOffsets(
    caller: Caller,
    writer: TransactionWriter,
    request: Omit<CommitRequest, 'retentionMs' | 'producer'>,
  ): Promise<Submitted<readonly ErrorCode[]>> {
    const { metadata, gate, groupOffsets } = this.#context;
    const count = topicByName(metadata.image(), offsetsTopicName)?.partitions.length ?? 0;
    const index = partitionOfGroup(request.groupId, count);
    const { partition } = findPartition(this.#context, topicNamed(offsetsTopicName), index);
    const refusal = this.#offsetsRefusal(caller, writer, request.groupId);
    if (refusal !== undefined || partition?.isLeader !== true)
      return Promise.resolve(failure(refusal ?? ErrorCode.NOT_COORDINATOR));
    // If no offset is permitted, return before `gate.enter`, which would add the group's partition to the transaction.
    if (groupOffsets.refusesAll(caller, request.offsets))
      return Promise.resolve({ ok: true, reply: request.offsets.map(() => ErrorCode.TOPIC_AUTHORIZATION_FAILED) });
    return new Promise((resolve) => {
      gate.enter(partition, writer, 0, (pass) => {
        const code = pass.use();
        const error = code === ErrorCode.NOT_ENOUGH_REPLICAS ? ErrorCode.COORDINATOR_NOT_AVAILABLE : code;
        if (error !== ErrorCode.NONE) resolve(failure(error));
        else groupOffsets.commit(caller, { ...request, retentionMs: -1, producer: writer }, resolve);
      });
    });
  }

  /** Commits or aborts. Resolves when the decision is stored, which may be before the markers are written. */
  async end(caller: Caller, request: Omit<EndInput, 'kind' | 'to'>): Promise<ProducerIdentity> {
    const refusal = transactionRefusal(this.#context, caller, 'write', request.transactionalId);
    return refusal === undefined ? identityOf(await this.#context.coordinators.ask('end', request)) : refused(refusal);
  }

  #offsetsRefusal(caller: Caller, { transactionalId }: TransactionalProducer, groupId: string): ErrorCode | undefined {
    const refusal = transactionRefusal(this.#context, caller, 'write', transactionalId);
    if (refusal !== undefined) return refusal.code;
    const mayRead = this.#context.admission.authorize(caller, 'read', { kind: 'group', name: groupId });
    return mayRead ? undefined : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  }
}

/** The reason to refuse any request with this transactional id; undefined if there is none. */
export function transactionRefusal(
  { admission, metadata }: Pick<TransactionsServiceContext, 'admission' | 'metadata'>,
  caller: Caller,
  operation: Operation,
  transactionalId: string,
): ProtocolOutcome | undefined {
  const refusal = admission.refusal(caller, operation, { kind: 'transactionalId', name: transactionalId });
  if (refusal !== undefined) return refusal;
  if (transactionalId === '' || transactionalId.length > transactionalIdCharsMax)
    return outcome(
      ErrorCode.INVALID_REQUEST,
      `A transactional id has from 1 to ${transactionalIdCharsMax} characters.`,
    );
  return levelProblem(metadata.image(), 'transactions');
}

function identityOf(result: Submitted<IdentityReply>): ProducerIdentity {
  if (!result.ok) return refused(result.outcome);
  const { error, producerId, producerEpoch } = result.reply;
  if (error === ErrorCode.NONE) return { outcome: success, producerId, producerEpoch };
  return refused(error === ErrorCode.POLICY_VIOLATION ? outcome(error, noMemoryMessage) : outcome(error));
}
