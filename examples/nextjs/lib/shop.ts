// Next.js bundles this file. Unlike 'ottla', 'ottla/client' leaves the broker out of the bundle.
import { connect } from 'ottla/client';
import pg from 'pg';

async function open() {
  const pool = new pg.Pool();
  pool.on('error', (error) => console.error('an idle database connection failed', error));
  // With `lazy`, the shop starts and takes orders while the cluster is down.
  const client = await connect({ lazy: true });
  await client.outbox({ pool });
  const shipments = await client.queue<{ orderId: number }>('shipments');
  return { pool, client, shipments };
}

const shared = globalThis as { shop?: ReturnType<typeof open> };

/** One pool and one client for the process, however often this module is loaded. */
export function getShop(): ReturnType<typeof open> {
  return (shared.shop ??= open());
}
