import { deepEqual } from 'node:assert/strict';
import { messageOf } from '@ottla/base';
import { ConflictError, KeyedTopic } from '@ottla/keys';
import { Producer } from '@ottla/producer';
import type { Application, Installation, Instance, Process, Surroundings } from '../application.ts';
import { type Input, keys } from '../ledger.ts';

const topic = 'accounts';

export const events: Application = {
  name: 'events',
  description:
    "An event store on a topic with a key index. A writer that uses conditional appends and a live reader both store their positions outside Ottla. Each key's history must be complete, and the writer and the reader must agree with it.",
  topic,
  setUp: [`topic create ${topic} --partitions 2 --config key.index.enable=true`],
  install: (surroundings) => new Bank(surroundings),
};

/** What a program has stored about one key, outside of the cluster. */
interface Account {
  readonly ids: number[];
  after: number | null;
  lifeId?: string | undefined;
}

type Role = 'writer' | 'reader';

class Bank implements Installation {
  readonly remedies: Installation['remedies'] = {
    // Only for the role that was told, so the other one must be told too.
    'stale position': ([, role]) => (this.#stored[role as Role] = emptyAccounts()),
    'deleted events': () => {
      this.#skipDeleted = true;
      this.#surroundings.ledger.acceptLoss();
    },
    'fixed partitions': () => copyIntoLarger(this.#surroundings),
    'cut history': () => this.#surroundings.ledger.acceptLoss(),
  };
  readonly #surroundings: Surroundings;
  readonly #stored = { writer: emptyAccounts(), reader: emptyAccounts() };
  #skipDeleted = false;

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings;
  }

  open({ client, own, background, signal }: Process): Instance {
    const newClient = (): KeyedTopic<number> => own(new KeyedTopic<number>(topic, client));
    const writer = newClient();
    const reader = newClient();
    const auditor = newClient();
    return {
      write: (input) => inRole('writer', this.#book(writer, input)),
      start: () => {
        for (const [key, account] of this.#stored.reader)
          background(inRole('reader', apply(account, reader.follow(key, { ...this.#after(account), signal }))));
      },
      check: async () => {
        const histories = emptyAccounts();
        for (const [key, account] of histories) await apply(account, auditor.history(key));
        for (const [name, accounts] of Object.entries({ histories, ...this.#stored })) {
          const lists = [...accounts.values()].map(({ ids }) => ids);
          this.#surroundings.ledger.expectOnce(name, lists.flat(), 'topic');
          for (const ids of lists)
            deepEqual(
              ids,
              ids.toSorted((one, other) => one - other),
            );
        }
      },
    };
  }

  /** After a conflict it reads what is new. There is no other writer, so a second conflict would repeat for ever. */
  async #book(store: KeyedTopic<number>, { id, key }: Input): Promise<void> {
    const account = this.#stored.writer.get(key)!;
    const append = async (expected: number | null): Promise<void> => {
      const { position, lifeId } = await store.append(key, [{ value: id }], { expected, lifeId: account.lifeId });
      await apply(account, [{ value: id, position, lifeId }]);
    };
    try {
      await append(account.after);
    } catch (error) {
      if (!(error instanceof ConflictError) || error.outcome === 'unknown') throw error;
      await apply(account, store.history(key, this.#after(account)));
      // A key whose records are all deleted is new again.
      await append(error.position === null ? null : account.after);
    }
  }

  #after({ after, lifeId }: Account): Omit<Account, 'ids'> & { skipDeleted: boolean } {
    return { after, lifeId, skipDeleted: this.#skipDeleted };
  }
}

function emptyAccounts(): ReadonlyMap<string, Account> {
  return new Map(keys.map((key) => [key, { ids: [], after: null }]));
}

interface Booking {
  readonly value: number;
  readonly position: number;
  readonly lifeId?: string | undefined;
}

async function apply(account: Account, bookings: AsyncIterable<Booking> | Booking[]): Promise<void> {
  for await (const { value, position, lifeId } of bookings) {
    account.ids.push(value);
    account.after = position;
    account.lifeId = lifeId;
  }
}

/** The copy must have the same histories. The application stays with its topic, which the refusal must have left as it was. */
async function copyIntoLarger({ ottla, client, read }: Surroundings): Promise<void> {
  const larger = `${topic}-larger`;
  await ottla(`topic create ${larger} --partitions 3 --config key.index.enable=true`);
  const records = await read(topic);
  const producer = new Producer(client());
  await producer.sendMany(records.map((record) => ({ topic: larger, ...record })));
  const store = new KeyedTopic<number>(larger, client());
  for (const [key, account] of emptyAccounts()) {
    await apply(account, store.history(key));
    deepEqual(
      account.ids,
      records.filter((record) => record.key === key).map(({ value }) => Number(value)),
    );
  }
  await Promise.all([producer.close(), store.close()]);
  await ottla(`topic delete ${larger}`);
}

function inRole(role: Role, work: Promise<void>): Promise<void> {
  return work.catch((cause: unknown) => Promise.reject(new Error(`${role}: ${messageOf(cause)}`, { cause })));
}
