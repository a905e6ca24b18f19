/** The heap of this process, from which the budgets of lasting state are computed. */
import { getHeapStatistics } from 'node:v8';

const mebibyte = 1024 * 1024;
/** The part of the young generation that counts. V8 gives it several times as much on a large machine. */
const youngBytesCounted = 48 * mebibyte;

/**
 * V8's limit includes the young generation, which holds no lasting state. So beside `--max-old-space-size` it counts the
 * same on every machine. `flags` has those of `NODE_OPTIONS` first, because the last one applies.
 */
export function heapLimitBytes(
  limitBytes: number = getHeapStatistics().heap_size_limit,
  flags: string = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
): number {
  const oldMebibytes = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1] ?? 0);
  return oldMebibytes === 0 ? limitBytes : Math.min(limitBytes, oldMebibytes * mebibyte + youngBytesCounted);
}
