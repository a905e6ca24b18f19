/**
 * A transactional producer on the Kafka listener. Each transaction writes to several partitions, and often commits an offset for the
 * group that has the name of the transactional id. Some abort, and some stay open beyond their timeout.
 */
import { CodecId, ErrorCode, type ProducerId } from '@ottla/base';
import { RecordBatchBuilder } from '@ottla/record-batch';
import type { PartitionKey } from '../history/operations.ts';
import { transactionTimeoutMs } from '../limits.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Context } from '../workload/surroundings.ts';
import {
  addOffsetsCall,
  addPartitionCall,
  endCall,
  type IdentityReply,
  initCall,
  offsetCall,
  type Session,
  stableOffsetsCall,
  writeCall,
} from './calls.ts';
import { Courier, type Route } from './courier.ts';
import type { TransactionHistory, TransactionOperation } from './history.ts';
import { keysOf, ledgerTopic } from './topics.ts';

export interface ProducerRole {
  readonly history: TransactionHistory;
  /** Other producers can have the same one. */
  readonly transactionalId: string;
  readonly raisesEpoch: boolean;
}

const encoder = new TextEncoder();
const noIdentity = { producerId: -1, producerEpoch: -1 } as const;
/** The longest pause before a fenced producer takes the id back. The other one needs time for a transaction. */
const fencedMsMax = 4000;

export class TransactionalProducer extends BaseActor {
  readonly #role: ProducerRole;
  readonly #courier: Courier;
  readonly #coordinator: Route;
  readonly #sequences = new Map<PartitionKey, number>();
  /** The key of the last record that this producer has committed in each partition. */
  readonly #committedKeys = new Map<PartitionKey, string>();
  #session: Session;
  #needsInit = true;
  override acknowledged = 0;

  constructor(name: string, context: Context, role: ProducerRole) {
    super(name, context);
    const { transactionalId, raisesEpoch } = role;
    this.#role = role;
    this.#courier = new Courier(this, raisesEpoch ? 'late' : 'prompt');
    this.#coordinator = ['transaction', transactionalId];
    this.#session = { identity: { transactionalId, ...noIdentity }, raisesEpoch };
  }

  override async run(): Promise<void> {
    await super.run();
    this.#courier.close();
  }

  /** Runs one transaction: writes to random partitions, perhaps sends an offset, commits or aborts, and reads the offset back. */
  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    if (this.#needsInit) return this.#init();
    const { random } = this;
    const { failures } = this.#courier;
    const transaction = this.#role.history.begin();
    const aborts = random.chance(0.25);
    const keys = keysOf(ledgerTopic).filter(() => random.chance(0.7));
    const parts = keys.map((key) => this.#write(transaction, key, aborts));
    if (keys.length === 0 || random.chance(0.5)) parts.push(this.#sendOffset(transaction));
    // Only a new epoch fences the writes that an abort overtakes.
    const abortsBeforeWritesEnd = aborts && this.#role.raisesEpoch && random.chance(0.5);
    if (abortsBeforeWritesEnd) await this.pause(random.between(1, 200));
    const isWritten = !abortsBeforeWritesEnd && (await Promise.all(parts)).every(Boolean);
    if (random.chance(0.04)) await this.pause(transactionTimeoutMs + random.between(-1000, 1000));
    // Leave the transaction open when the workload ends, so that the coordinator must abort it.
    if (!this.isWorking()) return;
    await this.#end(transaction, isWritten && !aborts);
    // A failed call may still arrive. Get a new epoch, so that it cannot join the next transaction.
    if (!this.#role.raisesEpoch && this.#courier.failures > failures) this.#needsInit = true;
    await this.#readOffset(this.#role.transactionalId);
  }

  /** A producer first tries to keep its identity. After that has failed, it starts like a new one. */
  async #init(): Promise<void> {
    const { identity } = this.#session;
    const reply = await this.#courier.insist(this.#coordinator, initCall(identity));
    this.#adopt(reply ?? noIdentity);
    this.#needsInit = reply === undefined;
    if (reply !== undefined || identity.producerId < 0) return;
    this.context.history.tally.add('lost identity');
    await this.pause(this.random.between(1, fencedMsMax));
  }

  #adopt({ producerId, producerEpoch }: Omit<IdentityReply, 'errorCode'>): void {
    this.note(`is ${producerId} in epoch ${producerEpoch} of ${this.#role.transactionalId}`);
    this.#session = { ...this.#session, identity: { ...this.#session.identity, producerId, producerEpoch } };
    this.#sequences.clear();
  }

  async #write(transaction: TransactionOperation, key: PartitionKey, aborts: boolean): Promise<boolean> {
    const session = this.#session;
    if (!session.raisesEpoch && !(await this.#courier.insist(this.#coordinator, addPartitionCall(session, key))))
      return false;
    for (let left = this.random.between(1, 2); left > 0 && session === this.#session; left -= 1) {
      const batch = this.#batch(transaction, key, aborts);
      if (!(await this.#courier.insist(['partition', key], writeCall(session, key, batch)))) return false;
    }
    return true;
  }

  /** Builds a batch. Records that will be aborted reuse a committed key, whose record compaction must still keep (FAULT-115). */
  #batch({ number, writes }: TransactionOperation, key: PartitionKey, aborts: boolean): Uint8Array {
    const { clock, tools } = this.context;
    const { producerId, producerEpoch } = this.#session.identity;
    const sequence = this.#sequences.get(key) ?? 0;
    const count = this.random.between(1, 3);
    this.#sequences.set(key, sequence + count);
    const producer = { producerId: producerId as ProducerId, producerEpoch, baseSequence: sequence };
    const builder = new RecordBatchBuilder({ codec: CodecId.none, producer, transactional: true });
    for (let index = 0; index < count; index += 1) {
      const value = `t${number}.${writes.length}`;
      writes.push({ key, value });
      builder.tryAppend({
        key: encoder.encode((aborts ? this.#committedKeys.get(key) : undefined) ?? value),
        value: encoder.encode(value),
        headers: [],
        timestampMs: clock.wallMs(),
      });
    }
    return builder.build(tools.compression, tools.crc32c);
  }

  async #sendOffset(transaction: TransactionOperation): Promise<boolean> {
    const session = this.#session;
    const group = this.#role.transactionalId;
    transaction.group = group;
    if (!session.raisesEpoch && !(await this.#courier.insist(this.#coordinator, addOffsetsCall(session, group))))
      return false;
    return (await this.#courier.insist(['group', group], offsetCall(session, group, transaction.number))) !== undefined;
  }

  async #end(transaction: TransactionOperation, commits: boolean): Promise<void> {
    const { history } = this.context;
    if (commits) transaction.commitAskedAt = history.moment();
    this.note(`${commits ? 'commits' : 'aborts'} t${transaction.number}`);
    const response = await this.#courier.finalResponse(this.#coordinator, endCall(this.#session, commits));
    const reply = response?.errorCode === ErrorCode.NONE ? response : undefined;
    if (commits && response?.errorCode === ErrorCode.INVALID_TXN_STATE) {
      transaction.isRefused = true;
      history.tally.add('refused commit');
    }
    history.tally.add(`${commits ? 'commit' : 'abort'}${reply === undefined ? ' without success' : ''}`);
    this.#needsInit = reply === undefined;
    if (reply === undefined) return;
    if (this.#role.raisesEpoch) this.#adopt(reply);
    if (!commits) return;
    transaction.committedAt = history.moment();
    this.acknowledged += 1;
    for (const { key, value } of transaction.writes) this.#committedKeys.set(key, value);
  }

  async #readOffset(group: string): Promise<void> {
    const { history } = this.context;
    const startedAt = history.moment();
    const reply = await this.#courier.once(['group', group], stableOffsetsCall(group));
    const offset = reply?.errorCode === 0 ? reply.offsets[0] : undefined;
    if (offset !== undefined)
      this.#role.history.offsetReads.push({ group, offset, startedAt, endedAt: history.moment() });
  }
}
