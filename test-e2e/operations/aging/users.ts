/** The users of a cluster during its virtual year. A topic, a group, a queue and a pool last; all else has a new name each time. */
import { Admin } from '@ottla/admin';
import { Consumer } from '@ottla/consumer';
import { Life } from '@ottla/platform-virtual';
import { Producer, TransactionPool } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { expect } from 'vitest';
import type { Site } from '../../applications/combinations/world/site.ts';

const clientsPerDay = 4;

export class Users {
  readonly admin: Admin;
  deletedTopics = 0;
  readonly #site: Site;
  readonly #pool: TransactionPool;
  readonly #mails: Queue<number>;
  /** The days on which a job was added to the lasting queue, and those whose job has run. */
  readonly #added: number[] = [];
  readonly #handled: number[] = [];

  constructor(site: Site) {
    this.#site = site;
    this.admin = new Admin(this.#connection('admin'));
    this.#pool = new TransactionPool(this.#connection('shop'));
    this.#mails = new Queue<number>('mails', this.#connection('shop'));
  }

  async start(): Promise<void> {
    await this.admin.createTopics([{ name: 'orders', partitions: 1, replicationFactor: 3 }]);
    this.#mails.work(({ data }) => void this.#handled.push(data));
  }

  async work(day: number): Promise<void> {
    await Promise.all([
      this.#useLastingQueue(day),
      this.#useNewTopic(`import-${day}`),
      this.#useNewQueue(`batch-${day}`),
      this.#readOrders('billing', true),
      this.#readOrders(`report-${day}`, day % 2 === 1),
      ...Array.from({ length: clientsPerDay }, (_, index) => this.#order(`function-${day}-${index}`, index % 2 === 0)),
    ]);
    await this.admin.storage.backUp();
  }

  /**
   * A new coordinator gives the consumers that have exited a whole session timeout. A suspension does not count towards it, so the
   * cluster must run for that long.
   */
  async awaitSessionEnds(): Promise<void> {
    const hasConsumers = async (): Promise<boolean> =>
      (await this.admin.listGroups()).groups.some(
        ({ protocolType, state }) => protocolType === 'consumer' && state !== 'Empty',
      );
    while (await hasConsumers()) await this.#site.world.pass(5_000);
  }

  async finish(): Promise<void> {
    while (this.#handled.length < this.#added.length) await this.#site.world.pass(100);
    expect(this.#handled.toSorted((one, other) => one - other)).toEqual(this.#added);
  }

  /** Each month, the queue is paused for more than twice as long as the retention of records and offsets. */
  async #useLastingQueue(day: number): Promise<void> {
    if (day % 30 === 3) await this.#mails.pause();
    if (day % 30 === 18) await this.#mails.resume();
    await this.#pool.transaction((transaction) => this.#mails.add(day, { transaction }));
    this.#added.push(day);
  }

  async #useNewTopic(topic: string): Promise<void> {
    await this.admin.createTopics([
      { name: topic, partitions: 1, replicationFactor: 3, configs: { 'retention.ms': '60000' } },
    ]);
    await using producer = new Producer({ ...this.#connection(topic), transactionalId: topic });
    await producer.transaction((transaction) => transaction.send({ topic, value: 'row' }));
    await using idempotent = new Producer(this.#connection(topic));
    await idempotent.send({ topic: 'orders', value: 'imported' });
    await this.admin.deleteTopics([topic]);
    this.deletedTopics += 1;
  }

  async #useNewQueue(name: string): Promise<void> {
    const queue = new Queue<string>(name, this.#connection(name));
    await queue.add('job');
    const handled: string[] = [];
    const worker = queue.work(({ data }) => void handled.push(data));
    while (handled.length === 0) await this.#site.world.pass(100);
    await queue.pause();
    await worker.close();
    await queue.close();
    const { deletedTopics } = await this.admin.queues.delete(queue.group);
    this.deletedTopics += deletedTopics.length;
  }

  async #readOrders(groupId: string, closes: boolean): Promise<void> {
    const life = new Life();
    const consumer = new Consumer({ ...this.#connection(groupId, life), groupId, autoOffsetReset: 'earliest' });
    consumer.subscribe(['orders']);
    while ((await consumer.poll(1_000)).length === 0);
    await consumer.commit();
    if (closes) await consumer.close();
    this.#exit(life);
  }

  async #order(clientId: string, closes: boolean): Promise<void> {
    const life = new Life();
    const pool = new TransactionPool(this.#connection(clientId, life));
    await pool.transaction((transaction) => transaction.send({ topic: 'orders', value: 'order' }));
    if (closes) await pool.close();
    this.#exit(life);
  }

  #exit(life: Life): void {
    life.end();
    void this.#site.world.links.ended(life);
  }

  #connection(clientId: string, life?: Life) {
    return { bootstrapServers: this.#site.addresses(), clientId, platform: this.#site.world.ports('clients', life) };
  }
}
