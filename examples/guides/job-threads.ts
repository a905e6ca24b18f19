import { connect } from 'ottla';
import { Piscina } from 'piscina';

// The threads of the pool load this file, and call its default export.
export default function countPrimes(below: number): number {
  let count = 0;
  for (let candidate = 2; candidate < below; candidate += 1) {
    let divisor = 2;
    while (candidate % divisor !== 0) divisor += 1;
    if (divisor === candidate) count += 1;
  }
  return count;
}

if (!Piscina.isWorkerThread) {
  const pool = new Piscina<number, number>({ filename: import.meta.url, maxThreads: 2 });
  const client = await connect();
  const primes = (await client.queue<number>('primes', { keep: { completed: '1h' } })).withResult<number>();
  primes.work(({ data, signal }) => pool.run(data, { signal }), { concurrency: pool.maxThreads });

  const endless = await primes.add(1e12);
  console.log(await primes.result(await primes.add(10_000)));
  await primes.cancel(endless, { active: true });
  await primes.result(endless).catch((error: unknown) => console.log(String(error)));

  await client.close();
  await pool.destroy();
}
