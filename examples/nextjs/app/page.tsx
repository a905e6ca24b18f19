import { revalidatePath } from 'next/cache';
import { connection } from 'next/server';
import type { ReactNode } from 'react';
import { getShop } from '../lib/shop';

async function pay(form: FormData): Promise<void> {
  'use server';
  const { pool } = await getShop();
  await pool.query("update orders set state = 'paid' where id = $1 and state = 'unpaid'", [form.get('id')]);
  revalidatePath('/');
}

export default async function Page(): Promise<ReactNode> {
  // Without this, `next build` would render the page, and connect to do so.
  await connection();
  const { pool, shipments } = await getShop();
  const { rows } = await pool.query<{ id: number; item: string; state: string }>(
    'select id, item, state from orders order by id desc limit 10',
  );
  const jobs = await Promise.allSettled(
    rows.map(({ id }) => shipments.getJob(`order-${id}`, { signal: AbortSignal.timeout(2000) })),
  );

  return (
    <main>
      <h1>Orders</h1>
      <form action="/orders" method="post">
        <input name="item" aria-label="Item" defaultValue="teapot" /> <button type="submit">Order</button>
      </form>
      {rows.map(({ id, item, state }, index) => {
        const job = jobs[index];
        const jobState = job.status === 'fulfilled' ? (job.value?.state ?? 'none') : 'unknown';
        return (
          <form key={id} action={pay}>
            <input type="hidden" name="id" value={id} />
            {`${id}: ${item}, ${state} (job: ${jobState}) `}
            {state === 'unpaid' && <button type="submit">Pay</button>}
          </form>
        );
      })}
    </main>
  );
}
