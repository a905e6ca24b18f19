import { connect } from 'ottla';
import pg from 'pg';

const pool = new pg.Pool();
// Without these listeners, a restart of the database would crash the process.
pool.on('error', (error) => console.error('an idle database connection failed', error));
pool.on('connect', (db) => db.on('error', () => 'its next query fails too'));
await pool.query('create table if not exists orders (id serial primary key, item text)');

const client = await connect();
await client.outbox({ pool });
const receipts = await client.queue<{ item: string }>('receipts');

async function order(item: string): Promise<void> {
  const db = await pool.connect();
  try {
    await db.query('begin');
    await db.query('insert into orders (item) values ($1)', [item]);
    await receipts.add({ item }, { db });
    if (item === 'unicorn') throw new Error('sold out');
    await db.query('commit');
  } catch (error) {
    await db.query('rollback').catch(() => 'a lost connection rolls back by itself');
    console.log(`no ${item}: ${String(error)}`);
  } finally {
    db.release();
  }
}

await order('unicorn');
await order('teapot');

await new Promise<void>((done) => {
  receipts.work(({ data }) => {
    console.log(`receipt for the ${data.item}`);
    done();
  });
});
await client.close();
await pool.end();
