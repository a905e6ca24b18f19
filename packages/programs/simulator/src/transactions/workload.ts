/** The workload of the `transactions` scenario. Producers write to the `ledger` topic, and copiers copy it exactly once. */
import type { Violation } from '../checkers/violation.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import { type ClusterSwarm, fewClients } from '../cluster/swarm.ts';
import type { PartitionKey } from '../history/operations.ts';
import { Catalog } from '../workload/catalog.ts';
import type { Clients } from '../workload/clients.ts';
import { ReplicaAdministrator } from '../workload/replica-administrator.ts';
import type { Context } from '../workload/surroundings.ts';
import { checkTransactions } from './checkers.ts';
import { Copier } from './copier.ts';
import { TransactionHistory } from './history.ts';
import { TransactionalProducer } from './producer.ts';
import { CommittedReader } from './reader.ts';
import { copiesTopic, ledgerTopic, partitionCount } from './topics.ts';

/** The transactional id of each producer. The last two fence each other. */
const producerIds = ['alone', 'shared', 'shared'] as const;
const statePartitions = 2;

export class TransactionWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([
    [ledgerTopic, partitionCount],
    [copiesTopic, partitionCount],
  ]);
  /** The partitions that faults and moves aim at, including those of the coordinators' topics. */
  readonly #catalog = new Catalog();
  protected readonly history: TransactionHistory = new TransactionHistory();

  constructor() {
    for (const [topic, partitions] of this.topics) this.#catalog.add(topic, partitions);
    this.#catalog.add('__transaction_state', statePartitions);
    this.#catalog.add('__consumer_offsets', 1);
  }

  get keys(): readonly PartitionKey[] {
    return this.#catalog.keys;
  }

  /** Overrides the configuration drawn from the seed: a longer fault phase, and only one producer and consumer of the default clients. */
  swarm({ safetyMs }: ClusterSwarm): Partial<ClusterSwarm> {
    return {
      settings: { 'transaction.state.log.num.partitions': String(statePartitions) },
      safetyMs: safetyMs + 4000,
      ...fewClients,
    };
  }

  /** Starts three transactional producers, one or two copiers, a `read_committed` reader, and perhaps a client that moves replicas. */
  start(clients: Clients, context: Context): void {
    const { history } = this;
    const random = context.randomness.stream('transactions');
    for (const transactionalId of producerIds) {
      const role = { history, transactionalId, raisesEpoch: transactionalId === 'alone' || random.chance(0.5) };
      clients.add(1, 'txn', (name) => new TransactionalProducer(name, context, role));
    }
    for (const transactionalId of ['copier-a', 'copier-b'].slice(random.below(2)))
      clients.add(1, 'copier', (name) => new Copier(name, context, { history, transactionalId }));
    clients.add(1, 'committed', (name) => new CommittedReader(name, context, history));
    const moving = { ...context, catalog: this.#catalog };
    clients.add(context.swarm.replicaAdministrators ?? 0, 'mover', (name) => new ReplicaAdministrator(name, moving));
  }

  /** Notes when the faults have ended. From then on, a transaction may block readers only for a limited time. */
  healed({ clock }: Context): void {
    this.history.healedMs = clock.monotonicMs();
  }

  /** Waits until all transactions have ended, and records the committed records and offsets with a new reader. */
  readAll(context: Context): Promise<void> {
    const reader = new CommittedReader(`last-${context.history.finalReads}`, context, this.history);
    return reader.readAll([...new Set(producerIds)]);
  }

  check(): readonly Violation[] {
    return checkTransactions(this.history);
  }
}
