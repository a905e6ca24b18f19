import { ErrorCode } from '@ottla/base';
import type { ProducerEpoch } from '@ottla/coordinators';
import type { Partition } from '@ottla/partitions';
import type { EnlistPartitionsRequest, EnlistPartitionsResponse } from '@ottla/rpc';
import { unverifiedBytesMax, unverifiedWriteBytes } from '../limits.ts';

/** A producer that writes in a transaction. */
export interface TransactionWriter extends ProducerEpoch {
  readonly transactionalId: string;
  /** True: the producer adds partitions itself, and keeps its epoch. False: its first write adds the partition (KIP-890). */
  readonly verifyOnly: boolean;
}

export interface WriteGateContext {
  /** Asks the coordinator of the transaction. Undefined if it gave no response. Never rejects. */
  readonly enlist: (request: EnlistPartitionsRequest) => Promise<EnlistPartitionsResponse | undefined>;
  readonly soon: (task: () => void) => void;
}

export interface WritePass {
  /** NONE if the write may proceed, or else its error. Call it once: at the moment of the append, or when the write is given up. */
  use(): ErrorCode;
}

/** The question to the coordinator whether a partition belongs to a transaction. It exists until all its passes are used. */
interface Verification {
  readonly partition: Partition;
  readonly writer: TransactionWriter;
  readonly leaderEpoch: number;
  /** The writes that wait for the response, in their order; undefined after the response. */
  waiting: (() => void)[] | undefined;
  code: ErrorCode;
  /** A marker has followed the question, so the response may be about a transaction that has ended. */
  isOutdated: boolean;
  passes: number;
}

/** After this error, all producers send a batch again without other steps. */
const tryAgain = ErrorCode.NOT_ENOUGH_REPLICAS;

/**
 * Admits a transactional write only if a marker will follow it (INV-TXN-3). Otherwise the transaction would stay open in
 * the partition, and block its readers forever. The first write of a transaction waits for the coordinator. Later ones
 * find the open transaction in the log. Other producers of the partition never wait.
 */
export class WriteGate {
  readonly #context: WriteGateContext;
  /** By producer id. A producer has more than one only if it changes its epoch meanwhile. */
  readonly #verifications = new Map<Partition, Map<number, Verification[]>>();
  /** The verifications of this event loop turn, by writer. They share one call to the coordinator. */
  readonly #unsent = new Map<string, Verification[]>();
  #waitingBytes = 0;

  constructor(context: WriteGateContext) {
    this.#context = context;
  }

  /** Calls `proceed` once, immediately or after the coordinator's response. Writes of one producer keep their order. */
  enter(partition: Partition, writer: TransactionWriter, bytes: number, proceed: (pass: WritePass) => void): void {
    const known = this.#verificationsOf(partition, writer.producerId).find(
      (one) => one.writer.producerEpoch === writer.producerEpoch,
    );
    if (known === undefined && stateInLog(partition, writer) !== undefined) {
      proceed({ use: () => stateInLog(partition, writer) ?? tryAgain });
      return;
    }
    const waitingBytes = bytes + unverifiedWriteBytes;
    if (this.#waitingBytes > 0 && this.#waitingBytes + waitingBytes > unverifiedBytesMax) {
      proceed({ use: () => tryAgain });
      return;
    }
    const verification = known ?? this.#begin(partition, writer);
    verification.passes += 1;
    if (verification.waiting === undefined) {
      proceed(this.#passOf(verification));
      return;
    }
    this.#waitingBytes += waitingBytes;
    verification.waiting.push(() => {
      this.#waitingBytes -= waitingBytes;
      proceed(this.#passOf(verification));
    });
  }

  /** Outdates the verifications of a transaction that a marker has ended. With `hasNextEpoch`, it ends only those of earlier epochs. */
  markerWritten(partition: Partition, marker: ProducerEpoch & { readonly hasNextEpoch: boolean }): void {
    for (const verification of this.#verificationsOf(partition, marker.producerId))
      if (!marker.hasNextEpoch || marker.producerEpoch > verification.writer.producerEpoch)
        verification.isOutdated = true;
  }

  #verificationsOf(partition: Partition, producerId: number): readonly Verification[] {
    return this.#verifications.get(partition)?.get(producerId) ?? [];
  }

  #setVerifications(partition: Partition, producerId: number, verifications: Verification[]): void {
    const byProducer = this.#verifications.get(partition) ?? new Map<number, Verification[]>();
    if (verifications.length > 0) byProducer.set(producerId, verifications);
    else byProducer.delete(producerId);
    if (byProducer.size > 0) this.#verifications.set(partition, byProducer);
    else this.#verifications.delete(partition);
  }

  #begin(partition: Partition, writer: TransactionWriter): Verification {
    const { producerId, producerEpoch, verifyOnly, transactionalId } = writer;
    const { leaderEpoch } = partition;
    const verification = { partition, writer, leaderEpoch, waiting: [], code: tryAgain, isOutdated: false, passes: 0 };
    this.#setVerifications(partition, producerId, [...this.#verificationsOf(partition, producerId), verification]);
    const key = `${producerId} ${producerEpoch} ${verifyOnly} ${transactionalId}`;
    const unsent = this.#unsent.getOrInsert(key, []);
    if (unsent.length === 0) this.#context.soon(() => void this.#askCoordinator(key, writer));
    unsent.push(verification);
    return verification;
  }

  async #askCoordinator(key: string, writer: TransactionWriter): Promise<void> {
    const verifications = this.#unsent.get(key) ?? [];
    this.#unsent.delete(key);
    const partitions = verifications.map(({ partition }) => ({
      topic: partition.topicName,
      partition: partition.index,
    }));
    const response = await this.#context.enlist({ ...writer, partitions });
    for (const [index, verification] of verifications.entries()) {
      const { partition, waiting = [] } = verification;
      // A replaced coordinator may not know that the transaction has ended.
      const isReplaced =
        (partition.log.producers.describeOne(writer.producerId)?.coordinatorEpoch ?? -1) >
        (response?.coordinatorEpoch ?? -1);
      verification.code = isReplaced ? tryAgain : writeError(response?.codes[index], writer);
      verification.waiting = undefined;
      for (const proceed of waiting) proceed();
    }
  }

  /** The pass for one write. A refused pass is used up at once, so that the next write asks the coordinator again. */
  #passOf(verification: Verification): WritePass {
    if (verification.code === ErrorCode.NONE) return { use: () => this.#use(verification) };
    const code = this.#use(verification);
    return { use: () => (code === ErrorCode.NONE ? tryAgain : code) };
  }

  #use(verification: Verification): ErrorCode {
    const { partition, writer } = verification;
    verification.passes -= 1;
    if (verification.passes === 0)
      this.#setVerifications(
        partition,
        writer.producerId,
        this.#verificationsOf(partition, writer.producerId).filter((one) => one !== verification),
      );
    const isOutdated = verification.isOutdated || partition.leaderEpoch !== verification.leaderEpoch;
    return (
      stateInLog(partition, writer) ??
      (isOutdated && verification.code === ErrorCode.NONE ? tryAgain : verification.code)
    );
  }
}

/** NONE if the transaction is open in the log, an error if its epoch is over, and undefined if the log cannot tell. */
function stateInLog({ log }: Partition, { producerId, producerEpoch }: ProducerEpoch): ErrorCode | undefined {
  const known = log.producers.describeOne(producerId);
  if (known === undefined || known.producerEpoch < producerEpoch) return undefined;
  if (known.producerEpoch > producerEpoch) return ErrorCode.INVALID_PRODUCER_EPOCH;
  return known.transactionStartOffset >= 0 ? ErrorCode.NONE : undefined;
}

/** The coordinator's code as producers expect it in the response to a write. */
function writeError(code: number | undefined, { verifyOnly }: TransactionWriter): ErrorCode {
  switch (code) {
    case ErrorCode.NONE:
    case ErrorCode.TRANSACTION_ABORTABLE:
    case ErrorCode.INVALID_PRODUCER_ID_MAPPING:
    case ErrorCode.POLICY_VIOLATION:
      return code;
    case ErrorCode.PRODUCER_FENCED:
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      return verifyOnly ? tryAgain : code;
    default:
      return tryAgain;
  }
}
