/** The demo's queue with steps. Each refund sleeps, waits for a signal, and has an email as its child. */
import { silentLogger } from '@ottla/base';
import { type StepJob, StepQueue } from '@ottla/queue';
import type { Emails } from './emails.ts';

interface Refund {
  readonly order: number;
  readonly customer: string;
  readonly amount: number;
}

export interface Refunds {
  start(): Promise<void>;
  close(): Promise<void>;
}

export function createRefunds(client: { readonly bootstrapServers: string }, emails: Emails): Refunds {
  const queue = new StepQueue<Refund>('refunds', {
    ...client,
    clientId: 'accounting',
    keep: { completed: '1d' },
    logger: silentLogger,
  });
  const refund = async (job: StepJob<Refund>): Promise<string> => {
    const { order, customer, amount } = job.data;
    await job.step('print label', () => ({ parcel: `R-${order}` }));
    await job.children('send label', emails.queue, [{ data: { kind: 'label', to: `${customer}@example.com` } }]);
    await job.sleep('transport', '2s');
    if ((await job.waitFor('approved', { timeout: '3d' })) === undefined) return 'declined';
    await job.step('pay', () => ({ amount }));
    return 'paid';
  };
  return {
    // The second refund waits for a signal from the user.
    start: async () => {
      queue.work(refund);
      await queue.add({ order: 1001, customer: 'ada', amount: 39.9 }, { customId: 'order-1001' });
      await queue.add({ order: 1002, customer: 'bruno', amount: 24.5 }, { customId: 'order-1002' });
      await queue.signal('order-1001', 'approved', { by: 'dana' });
    },
    close: () => queue.close(0),
  };
}
