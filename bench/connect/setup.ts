/** What the measurements of Connect share: their servers, the captured rows, and steady traffic. */
import { once } from 'node:events';
import type { Engine, Environment } from '../../test-e2e/connect/sql/debezium.ts';
import type { Server } from '../../test-e2e/connect/sql/servers.ts';
import type { BenchNode } from '../lib/nodes.ts';

export interface Setup {
  readonly server: Server;
  readonly node: BenchNode;
  readonly environment: Environment;
}

export const columns =
  'id bigint primary key, customer int, amount numeric(12,2), paid boolean, note text, created timestamptz';
/** The row with the id `n`. */
export const values =
  "n, n % 1000, n % 10000 / 100.0, n % 2 = 0, md5(n::text), timestamptz '2026-01-01' + n * interval '1.5 s'";

/** From the first progress on, so that the start of an engine does not count. */
export async function rateOf(
  engine: Engine,
  count: () => Promise<number>,
  before: number,
  end: number,
): Promise<number> {
  let first = before;
  await engine.until('the first rows', async () => (first = await count()) > before);
  const startMs = performance.now();
  await engine.until('the last row', async () => (await count()) >= end);
  return (Math.max(1, end - first) * 1_000) / (performance.now() - startMs);
}

export async function withEngine<Result>(engine: Engine, use: (engine: Engine) => Promise<Result>): Promise<Result> {
  try {
    return await use(engine);
  } finally {
    await kill(engine);
  }
}

export async function kill({ child }: Engine): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'close');
}

/** Makes calls at a steady rate, without waiting for earlier ones. The returned function stops that, and waits for all of them. */
export function atRate(callsPerSecond: number, call: () => Promise<unknown>): () => Promise<void> {
  const calls: Promise<unknown>[] = [];
  const startMs = performance.now();
  const timer = setInterval(() => {
    while (calls.length < ((performance.now() - startMs) * callsPerSecond) / 1_000) {
      calls.push(call());
      // The stop reports the error.
      calls.at(-1)?.catch(() => clearInterval(timer));
    }
  }, 2).unref();
  return async () => {
    clearInterval(timer);
    await Promise.all(calls);
  };
}

export function percentileOf(numbers: readonly number[], percent: number): number {
  return numbers.toSorted((one, other) => one - other)[Math.floor((numbers.length * percent) / 100)] ?? Number.NaN;
}
