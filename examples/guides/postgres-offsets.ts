import { connect, serdes } from 'ottla';
import pg from 'pg';

// Reads PGHOST, PGUSER and so on. The timeout releases the locks of a frozen instance.
const db = new pg.Client({ idle_in_transaction_session_timeout: 30_000 });
await db.connect();
const client = await connect();
const consumer = await client.consumer({
  groupId: 'ledger',
  valueDeserializer: serdes.string,
});
process.once('SIGTERM', () => client.close());

async function nextOffset(partition: number, lock = ''): Promise<number> {
  const { rows } = await db.query<{ next: string }>(`select next from offsets where part = $1 ${lock}`, [partition]);
  return Number(rows[0]?.next ?? 0);
}

consumer.subscribe(['payments'], {
  assigned: async (partitions) => {
    for (const assigned of partitions) consumer.seek(assigned, await nextOffset(assigned.partition));
  },
});
await consumer.run({
  eachBatch: async ({ partition, records }) => {
    await db.query('begin');
    await db.query('insert into offsets values ($1, 0) on conflict do nothing', [partition]);
    let next = await nextOffset(partition, 'for update');
    for (const { offset, value } of records) {
      if (offset < next) continue;
      await db.query('insert into ledger (payment) values ($1)', [value]);
      next = offset + 1;
    }
    await db.query('update offsets set next = $2 where part = $1', [partition, next]);
    await db.query('commit');
  },
});
await db.end();
