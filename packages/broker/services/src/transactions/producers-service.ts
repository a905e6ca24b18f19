import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import type { ProducerDescription } from '@ottla/log';
import { type Caller, clusterResource } from '@ottla/login';
import { standbyRefusal, type TopicReference } from '@ottla/metadata-core';
import { findPermitted } from '@ottla/partitions';
import { producerIdWaitersMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';

export type ProducersContext = ServiceContext<'nodeId' | 'metadata' | 'partitions' | 'admission'>;

/** The new id and epoch of a producer; -1 if the request failed. */
export interface ProducerIdentity {
  readonly outcome: ProtocolOutcome;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The producers of which a partition has a state. */
export interface PartitionProducers {
  readonly error: ErrorCode;
  readonly producers: readonly ProducerDescription[];
}

/**
 * Allocates producer ids from blocks that the metadata service assigns, and describes the producers of a partition.
 */
export class ProducersService {
  readonly #context: ProducersContext;
  #nextId = 0;
  #blockEndId = 0;
  #refill: Promise<ProtocolOutcome> | undefined;
  #waiters = 0;

  constructor(context: ProducersContext) {
    this.#context = context;
  }

  /** Returns a new id with epoch 0, even if the producer already had one. */
  async initProducerId(caller: Caller): Promise<ProducerIdentity> {
    const { authorizer } = this.#context.admission;
    const mayWrite = authorizer.permitsAny(caller, 'write', 'topic');
    if (!mayWrite && !authorizer.authorize(caller, 'idempotentWrite', clusterResource))
      return refused(authorizer.denial(caller, 'write', 'any topic'));
    // A standby cluster assigns no ids. Its primary may give the same id to another producer, whose batches the standby copies.
    const closed = standbyRefusal(this.#context.metadata.image());
    if (closed !== undefined) return refused(closed);
    for (;;) {
      const producerId = this.takeId();
      if (producerId !== undefined) return { outcome: success, producerId, producerEpoch: 0 };
      const stocked = await this.stockIds();
      if (stocked.code !== ErrorCode.NONE) return refused(stocked);
    }
  }

  /** An unused id. Undefined if the block is used up; then the next one is requested. */
  takeId(): number | undefined {
    if (this.#nextId >= this.#blockEndId) {
      void this.#requestBlock();
      return undefined;
    }
    this.#nextId += 1;
    return this.#nextId - 1;
  }

  /** Discards the rest of the block. A standby's logs receive the producers of another cluster, which may use the same ids. */
  dropIds(): void {
    this.#nextId = this.#blockEndId;
  }

  /** Waits until this broker has unused ids. */
  async stockIds(): Promise<ProtocolOutcome> {
    if (this.#nextId < this.#blockEndId) return success;
    if (this.#waiters >= producerIdWaitersMax) return outcome(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    this.#waiters += 1;
    try {
      return await this.#requestBlock();
    } finally {
      this.#waiters -= 1;
    }
  }

  /** The active producers of a partition that this broker leads. */
  describeProducers(caller: Caller, topic: TopicReference, partition: number): PartitionProducers {
    const found = findPermitted(this.#context, caller, 'read', { topic, partition });
    if (found.partition === undefined) return { error: found.error, producers: [] };
    if (!found.partition.isLeader) return { error: ErrorCode.NOT_LEADER_OR_FOLLOWER, producers: [] };
    return { error: ErrorCode.NONE, producers: found.partition.log.producers.describe() };
  }

  #requestBlock(): Promise<ProtocolOutcome> {
    this.#refill ??= this.#takeBlock().finally(() => (this.#refill = undefined));
    return this.#refill;
  }

  async #takeBlock(): Promise<ProtocolOutcome> {
    const { metadata, nodeId } = this.#context;
    const registration = metadata.image().brokers.get(nodeId);
    const brokerEpoch = registration?.epoch;
    const result =
      brokerEpoch === undefined
        ? undefined
        : await metadata.submit({ kind: 'allocateProducerIds', brokerId: nodeId, brokerEpoch });
    if (result?.kind !== 'committed' || result.reply.outcome.code !== ErrorCode.NONE)
      return outcome(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    this.#nextId = result.reply.firstProducerId;
    this.#blockEndId = result.reply.firstProducerId + result.reply.count;
    return success;
  }
}

/** The result for a producer that gets no id. */
export function refused(why: ProtocolOutcome): ProducerIdentity {
  return { outcome: why, producerId: -1, producerEpoch: -1 };
}
