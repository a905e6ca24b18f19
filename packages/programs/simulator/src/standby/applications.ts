/** The clients of a run with two sites, and what they were told. They are killed, not closed, when they must move. */
import { Admin } from '@ottla/admin';
import { messageOf } from '@ottla/base';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { Life } from '@ottla/testing';
import type { RunControl } from '../run-control.ts';
import type { PairedSite, SiteClient } from './paired-site.ts';

const writeEveryMs = 150;
const slowWriteEveryMs = 400;
/** The lock is short, because a job that is active in a recovery point runs again only when its lock expires. */
const queueOptions = { keepResults: '1h', lockDuration: '2s' } as const;

export const drillPrefix = 'drill-';

/** The key of an input in the compacted topic. Each is written a few times and then never again, so no later write hides its loss. */
export function keyOf(id: string): string {
  return String(Math.floor(numberOf(id) / 10));
}

export function numberOf(id: string): number {
  return Number(id.replace(drillPrefix, ''));
}

/** By the id of an input or a job: the wall time at which the cluster has confirmed it. */
export class Confirmed {
  readonly inputs: Map<string, number> = new Map();
  /** The inputs that were then written to the compacted topic. */
  readonly latest: Map<string, number> = new Map();
  readonly addedJobs: Map<string, number> = new Map();
  readonly finishedJobs: Map<string, number> = new Map();

  /** The confirmations before this time. A recovery point that was taken then must contain them. */
  before(wallMs: number): Confirmed {
    const kept = new Confirmed();
    for (const name of ['inputs', 'latest', 'addedJobs', 'finishedJobs'] as const)
      for (const [id, atMs] of this[name]) if (atMs < wallMs) kept[name].set(id, atMs);
    return kept;
  }
}

interface ApplicationOptions {
  readonly control: RunControl;
  readonly site: PairedSite;
  readonly confirmed: Confirmed;
  readonly handledJobs: Set<string>;
  readonly nextId: () => string;
  /** Without the purger, the queue and the transactional copy, and at a lower rate. */
  readonly onlyWrites: boolean;
}

export class Applications {
  isWriting = true;
  readonly options: ApplicationOptions;
  /** The running client processes. Ending a `Life` stops its timers and connections, like a kill. */
  readonly #processes = new Set<Life>();
  #isKilled = false;

  constructor(options: ApplicationOptions) {
    this.options = options;
    void this.#supervise((client) => this.#write(client));
    if (options.onlyWrites) return;
    void this.#supervise((client) => this.#purge(client));
    void this.#supervise((client) => this.#addJobs(client));
    void this.#supervise((client) => this.#work(client));
    void this.#supervise(copy);
  }

  kill(): void {
    this.#isKilled = true;
    for (const life of this.#processes) this.#end(life);
  }

  #end(life: Life): void {
    this.#processes.delete(life);
    life.end();
    void this.options.site.cluster.links.ended(life);
  }

  /** Starts a process again after each failure. */
  async #supervise(run: (client: SiteClient) => Promise<void>): Promise<void> {
    const { site, control } = this.options;
    while (!this.#isKilled) {
      const life = new Life();
      this.#processes.add(life);
      const reason = await run(site.client(life)).then(() => undefined, messageOf);
      if (reason === undefined) return;
      control.timeline.note('client', reason);
      this.#end(life);
      await control.pause(500);
    }
  }

  async #repeat(step: (id: string, confirm: (list: Map<string, number>) => void) => Promise<unknown>): Promise<void> {
    const { control, nextId, onlyWrites } = this.options;
    while (!this.#isKilled) {
      if (this.isWriting) {
        const id = nextId();
        await step(id, (list) => list.set(id, control.time.clock.wallMs()));
      }
      await control.pause(onlyWrites ? slowWriteEveryMs : writeEveryMs);
    }
  }

  #write(client: SiteClient): Promise<void> {
    const { confirmed } = this.options;
    const producer = new Producer(client);
    return this.#repeat(async (id, confirm) => {
      await producer.send({ topic: 'inputs', key: id, value: id });
      confirm(confirmed.inputs);
      await producer.send({ topic: 'latest', key: keyOf(id), value: id });
      confirm(confirmed.latest);
    });
  }

  /** Writes records and soon deletes them, as a stream application does, often before the standby has them. */
  #purge(client: SiteClient): Promise<void> {
    const producer = new Producer(client);
    const admin = new Admin(client);
    return this.#repeat(async (value) => {
      const { offset } = await producer.send({ topic: 'purged', value });
      if (offset % 5 === 0) await admin.deleteRecords({ topic: 'purged', partition: 0 }, offset + (offset % 2));
    });
  }

  #addJobs(client: SiteClient): Promise<void> {
    const { confirmed } = this.options;
    const queue = new Queue<string>('jobs', { ...client, ...queueOptions });
    return this.#repeat(async (id, confirm) => {
      const jobId = await queue.add(id);
      confirm(confirmed.addedJobs);
      await queue.result(jobId, { timeout: '2s' });
      confirm(confirmed.finishedJobs);
    });
  }

  #work(client: SiteClient): Promise<void> {
    const { confirmed, control, handledJobs, site } = this.options;
    // A delivery that was delayed on its way may arrive after another one has finished the job, but only on the same site.
    const finishedElsewhere = new Set(confirmed.finishedJobs.keys());
    return new Promise((_, onError) => {
      const handle = ({ data }: { readonly data: string }): string => {
        if (finishedElsewhere.has(data))
          control.violate('standby-jobs', `the finished job ${data} runs again on ${site.name}`);
        handledJobs.add(data);
        return data;
      };
      new Queue<string>('jobs', { ...client, ...queueOptions }).work(handle, { onError });
    });
  }
}

/** Copies `inputs` to `results` exactly once, in transactions. */
async function copy(client: SiteClient): Promise<void> {
  const producer = new Producer({ ...client, transactionalId: 'copier' });
  const consumer = new Consumer({
    ...client,
    groupId: 'copier',
    autoOffsetReset: 'earliest',
    enableAutoCommit: false,
    isolationLevel: 'read_committed',
    valueDeserializer: serdes.string,
  });
  await producer.initTransactions();
  consumer.subscribe(['inputs']);
  for (;;) {
    const records = await consumer.poll(1000);
    if (records.length === 0) continue;
    await producer.transaction(async (transaction) => {
      await transaction.sendOffsets(consumer);
      await transaction.sendMany(records.map(({ value }) => ({ topic: 'results', value })));
    });
  }
}
