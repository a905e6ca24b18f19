import { RetryLaterError } from 'ottla/queue';
import { getShop } from './shop';

export async function startWorker(): Promise<void> {
  const { pool, client, shipments } = await getShop();

  shipments.work(async ({ data: { orderId } }) => {
    const ship = "update orders set state = 'shipped' where id = $1 and state <> 'unpaid'";
    const { rowCount } = await pool.query(ship, [orderId]);
    if (rowCount === 0) throw new RetryLaterError('5s');
    console.log(`shipped order ${orderId}`);
  });

  async function stop(): Promise<void> {
    console.log('waiting for running jobs');
    await client.close();
    await pool.end();
    process.exit(0);
  }

  if (process.env.NEXT_MANUAL_SIG_HANDLE) {
    let stopping: Promise<void> | undefined;
    for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => void (stopping ??= stop()));
  } else if (process.env.NODE_ENV === 'production') {
    console.warn('Next.js will exit without waiting for running jobs; set NEXT_MANUAL_SIG_HANDLE=true');
  }
}
