/** The queue of the demo's shop. It has jobs in each state: running, waiting for a retry or a delay, completed and dead. */
import { setTimeout as sleep } from 'node:timers/promises';
import { silentLogger } from '@ottla/base';
import { type Job, type NewJob, Queue, RejectJobError } from '@ottla/queue';

interface Email {
  readonly kind: 'confirmation' | 'review' | 'offers' | 'label';
  readonly to: string;
  readonly order?: number;
}

interface Ordered {
  readonly id: number;
  readonly customer: string;
}

export interface Emails {
  readonly queue: Queue<Email>;
  confirm(orders: readonly Ordered[]): Promise<void>;
  start(): Promise<void>;
  close(): Promise<void>;
}

const sendMs = 400;

export function createEmails(client: { readonly bootstrapServers: string }): Emails {
  // The failures are intended, so they cause no warnings.
  const queue = new Queue<Email>('emails', {
    ...client,
    clientId: 'mailer',
    attempts: 3,
    backoff: { delay: '5s' },
    keep: { completed: { count: 1_000 } },
    logger: silentLogger,
  });
  return {
    queue,
    confirm: (orders) => queue.addMany(orders.flatMap(jobsOf)),
    start: async () => {
      await queue.schedule('daily-offers', { cron: '0 9 * * *' }, { kind: 'offers', to: 'customers@example.com' });
      queue.work(send, { concurrency: 8 });
    },
    close: () => queue.close(0),
  };
}

/** Every fourth order is confirmed by email, and some of those customers are asked for a review later. */
function jobsOf({ id, customer }: Ordered): NewJob<Email>[] {
  if (id % 4 !== 0) return [];
  const to = id % 1_000 === 4 ? `${customer}@` : `${customer}@example.com`;
  const confirmation: NewJob<Email> = { data: { kind: 'confirmation', to, order: id }, key: `order-${id}` };
  return id % 40 === 0 ? [confirmation, { data: { kind: 'review', to, order: id }, delay: '2m' }] : [confirmation];
}

async function send({ data: { to, order = 1 }, attempt, signal }: Job<Email>): Promise<{ messageId: string }> {
  if (to.endsWith('@')) throw new RejectJobError(`"${to}" is not an address`);
  await sleep(sendMs, undefined, { signal });
  if (order % 28 === 0 && attempt === 1) throw new Error('the mail server is busy');
  return { messageId: `<order-${order}@shop.example.com>` };
}
