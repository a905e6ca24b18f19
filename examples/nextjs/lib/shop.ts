// Next.js bundles this file. Unlike 'ottla', 'ottla/client' leaves the broker out of the bundle.
import { connect } from 'ottla/client';
import pg from 'pg';

async function open() {
  const pool = new pg.Pool();
  // Without these listeners, a restart of the database would crash the process.
  pool.on('error', (error) => console.error('an idle database connection failed', error));
  pool.on('connect', (db) => db.on('error', () => 'its next query fails too'));
  // With `lazy`, the shop starts and takes orders while the cluster is down.
  const client = await connect({ lazy: true });
  await client.outbox({ pool }).catch(async (error: unknown) => {
    await client.close();
    await pool.end();
    throw error;
  });
  const shipments = await client.queue<{ orderId: number }>('shipments');
  return { pool, client, shipments };
}

const shared = globalThis as { shop?: ReturnType<typeof open> | undefined };

/** One pool and one client for the process, however often this module is loaded. */
export function getShop(): ReturnType<typeof open> {
  shared.shop ??= open().catch((error: unknown) => {
    // The database may start later, so the next request tries again.
    shared.shop = undefined;
    throw error;
  });
  return shared.shop;
}
