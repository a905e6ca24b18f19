/** The workload of the `transfers` scenario. Tellers move money between accounts in transactions, and an audit checks the books. */
import { messageOf } from '@ottla/base';
import type { Violation } from '../checkers/violation.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import { type ClusterSwarm, fewClients } from '../cluster/swarm.ts';
import { connectionOf } from '../keys/clients.ts';
import { configure, longTimeoutConnection } from '../keys/workload.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import { TransferAudit } from './audit.ts';
import { accountsTopic, Bank, receiptsTopic } from './bank.ts';

export class TransfersWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([
    [accountsTopic, 2],
    [receiptsTopic, 1],
  ]);
  readonly #audit = new TransferAudit();

  /** Overrides the drawn configuration: a short run on fast machines, and only one default producer and consumer. */
  swarm({ safetyMs, faultEveryMs }: ClusterSwarm): Partial<ClusterSwarm> {
    return {
      settings: { 'transaction.state.log.num.partitions': '1', 'offsets.topic.num.partitions': '1' },
      safetyMs: Math.min(safetyMs, 3000),
      // A transfer takes about ten rounds of replication, so slower machines would leave only a few for each run.
      syncMs: [0.5, 10],
      wireMs: [0.2, 4],
      sessionTimeoutMs: 1500,
      replicaLagMs: 1000,
      newcomer: 'none',
      faultEveryMs: Math.min(faultEveryMs, 700),
      thinkMs: 200,
      compacts: false,
      batchRecordsMax: 30,
      valueBytesMax: 20,
      ...fewClients,
      replicaAdministrators: 0,
    };
  }

  /** Switches the key index of the accounts on, and starts three tellers. */
  start(clients: Clients, context: Context): void {
    void configure(context, accountsTopic, { 'key.index.enable': 'true', 'retention.ms': '-1' });
    clients.add(3, 'teller', (name) => new Teller(name, context, this.#audit));
  }

  /** Reads all accounts and receipts, and compares them with the results that the tellers got. */
  async readAll(context: Context): Promise<void> {
    await this.#audit.check(longTimeoutConnection('auditor', context));
  }

  check(): readonly Violation[] {
    return this.#audit.violations;
  }
}

class Teller extends BaseActor {
  readonly #audit: TransferAudit;
  readonly #bank: Bank;
  override acknowledged = 0;

  constructor(name: string, context: Context, audit: TransferAudit) {
    super(name, context);
    this.#audit = audit;
    this.#bank = new Bank(connectionOf(name, context), this.random.pick([1000, 2500]));
  }

  override closeSdk(): Promise<void> {
    return this.#bank.close();
  }

  override async step(): Promise<void> {
    if (this.isWorking())
      await Promise.all(Array.from({ length: this.random.pick([1, 1, 2]) }, () => this.#transfer()));
  }

  async #transfer(): Promise<void> {
    const serial = this.#audit.nextSerial(this.random.below(100) / 100);
    const end = this.#audit.begin(serial);
    try {
      const result = await this.#bank.transfer(serial);
      end(result);
      if (result === 'booked') this.acknowledged += 1;
      this.context.history.tally.add(`${result} transfer`);
      this.note(`transfer ${serial}: ${result}`);
    } catch (error) {
      this.#audit.report('transfer-error', `transfer ${serial}: ${messageOf(error)}`);
    }
  }
}
