import {
  type CoordinatorRecord,
  type ProducerEpoch,
  type RequestId,
  type Transaction,
  TransactionCoordinator,
  type TransactionInput,
  type TransactionMarkers,
  type TransactionMemory,
  type TransactionReplies,
} from '../../src/index.ts';
import { transactionRecord } from '../../src/transactions/records.ts';

type Kind = Exclude<keyof TransactionReplies, 'list'>;
type Wanted<One extends Kind> = Omit<Extract<TransactionInput, { kind: One }>, 'to' | 'kind' | 'transactionalId'> & {
  readonly transactionalId?: string;
};

export const timeoutMs = 60_000;
export const idExpirationMs = 86_400_000;
export const newProducer: ProducerEpoch = { producerId: -1, producerEpoch: -1 };

/** Drives a transaction coordinator with its own clock. Records are committed immediately; markers wait for `mark`. */
export class TransactionRig {
  pausesExpiry = false;
  nowMs = 1_000_000;
  hasProducerIds = true;
  readonly log: CoordinatorRecord[] = [];
  /** The markers that the coordinator has sent, and that are not written yet. */
  markers: TransactionMarkers[] = [];
  readonly #memory: TransactionMemory;
  readonly #timers = new Map<string, number>();
  readonly #receivers = new Map<RequestId, (reply: never) => void>();
  #coordinator: TransactionCoordinator;
  #requests = 0;
  #producerIds = 100;

  constructor(memory: TransactionMemory = { bytesMax: Infinity, usedBytes: 0, evictableBytes: 0 }) {
    this.#memory = memory;
    this.#coordinator = this.#create();
  }

  /** Another coordinator takes over with the log. Waiting requests and unwritten markers are lost. */
  failOver(): void {
    this.#timers.clear();
    this.#receivers.clear();
    this.markers = [];
    this.#coordinator.closed();
    this.#coordinator = this.#create();
    for (const record of this.log) this.#coordinator.replay(record);
    this.#run(this.#coordinator.started(this.#now()));
  }

  /** Gives the transactional id this epoch, as if its producers had used all earlier ones. */
  skipTo(producerEpoch: number): ProducerEpoch {
    const transaction = { ...this.state, producerEpoch };
    this.log.push(transactionRecord({ transactionalId: 'id', transaction }));
    this.failOver();
    return { producerId: transaction.producerId, producerEpoch };
  }

  send<One extends Kind>(kind: One, input: Wanted<One>, receive: (reply: TransactionReplies[One]) => void): void {
    this.#requests += 1;
    const to = this.#requests as RequestId;
    this.#receivers.set(to, receive);
    this.#run(
      this.#coordinator.handle(
        { transactionalId: 'id', ...input, kind, to } as unknown as TransactionInput,
        this.#now(),
      ),
    );
  }

  /** Sends a request that gets its reply immediately. */
  ask<One extends Kind>(kind: One, input: Wanted<One>): TransactionReplies[One] {
    const replies: TransactionReplies[One][] = [];
    this.send(kind, input, (reply) => replies.push(reply));
    if (replies.length === 0) throw new Error(`${kind} has no reply yet`);
    return replies[0] as TransactionReplies[One];
  }

  get state(): Transaction {
    return this.ask('describe', {})!;
  }

  /** The number of requests without a reply. */
  get waiting(): number {
    return this.#receivers.size;
  }

  get timerCount(): number {
    return this.#timers.size;
  }

  /** Reports that all markers are written, and returns them. */
  mark(): TransactionMarkers[] {
    const markers = this.markers.splice(0);
    for (const { transactionalId } of markers)
      this.#run(this.#coordinator.handle({ kind: 'markersWritten', transactionalId }, this.#now()));
    return markers;
  }

  /** Advances the time, with all timers in order. */
  wait(ms: number): void {
    const endMs = this.nowMs + ms;
    for (;;) {
      const due = [...this.#timers].filter(([, atMs]) => atMs <= endMs).sort((one, other) => one[1] - other[1])[0];
      if (due === undefined) break;
      this.#timers.delete(due[0]);
      this.nowMs = Math.max(this.nowMs, due[1]);
      this.#run(this.#coordinator.expired(due[0], this.#now()));
    }
    this.nowMs = endMs;
  }

  #create(): TransactionCoordinator {
    const newProducerId = (): number | undefined => (this.hasProducerIds ? this.#producerIds++ : undefined);
    return new TransactionCoordinator({ timeoutMsMax: 900_000, idExpirationMs }, newProducerId, this.#memory);
  }

  #now() {
    return { monotonicMs: this.nowMs, wallMs: this.nowMs, pausesExpiry: this.pausesExpiry };
  }

  #run(effects: ReturnType<TransactionCoordinator['handle']>): void {
    for (const effect of effects) {
      if (effect.kind === 'append') this.log.push(...effect.records);
      else if (effect.kind === 'timer' && effect.atMs === Infinity) this.#timers.delete(effect.key);
      else if (effect.kind === 'timer') this.#timers.set(effect.key, effect.atMs);
      else if (effect.kind === 'send') this.markers.push(effect.message);
    }
    for (const effect of effects) {
      if (effect.kind !== 'reply') continue;
      const receive = this.#receivers.get(effect.to);
      this.#receivers.delete(effect.to);
      receive?.(effect.reply as never);
    }
  }
}

export function identityOf({ producerId, producerEpoch }: ProducerEpoch): ProducerEpoch {
  return { producerId, producerEpoch };
}

/** A request that adds partitions of the topic `t`. */
export function adding(producer: ProducerEpoch, ...indexes: number[]): Wanted<'enlist'> {
  return {
    ...identityOf(producer),
    verifyOnly: false,
    partitions: indexes.map((partition) => ({ topic: 't', partition })),
  };
}
