import { expect, test } from 'vitest';
import { pollUntil, retry, type TimePorts } from '../src/index.ts';

/** Each timer fires at once, and moves the clock forward by its delay. */
function instantTime(): TimePorts & { readonly pausesMs: number[] } {
  const pausesMs: number[] = [];
  return {
    pausesMs,
    clock: { monotonicMs: () => pausesMs.reduce((sum, pauseMs) => sum + pauseMs, 0) },
    timers: {
      after: (delayMs, fire) => {
        pausesMs.push(delayMs);
        queueMicrotask(fire);
        return { cancel: () => undefined };
      },
    },
  };
}

function fail(attempt: number): Promise<never> {
  return Promise.reject(new Error(`attempt ${attempt}`));
}

test('retry pauses after each failure, sets no timer for a pause of 0, and returns the first result', async () => {
  const time = instantTime();
  const options = { shouldRetry: () => true, pauseMs: (attempt: number) => 10 * (attempt - 1) };

  const result = await retry(time, options, (attempt) => (attempt < 4 ? fail(attempt) : Promise.resolve('done')));

  expect(result).toBe('done');
  expect(time.pausesMs).toEqual([10, 20]);
});

test('retry rejects with the error that must not be retried', async () => {
  const retried = retry(instantTime(), { shouldRetry: (_error, attempt) => attempt < 2, pauseMs: 10 }, fail);

  await expect(retried).rejects.toThrow('attempt 2');
});

test('retry starts no attempt after its timeout, and does not wait for one', async () => {
  const time = instantTime();

  await expect(retry(time, { shouldRetry: () => true, pauseMs: 40, timeoutMs: 100 }, fail)).rejects.toThrow(
    'attempt 3',
  );
  expect(time.pausesMs).toEqual([40, 40]);
});

test('pollUntil continues after undefined and false, and returns any other value', async () => {
  const time = instantTime();
  const results = [undefined, false, 0];

  expect(await pollUntil(time, { intervalMs: 5 }, () => results.shift())).toBe(0);
  expect(time.pausesMs).toEqual([5, 5]);
});

test('pollUntil checks a last time when its timeout has passed', async () => {
  const time = instantTime();
  const checksMs: number[] = [];

  const result = await pollUntil(time, { intervalMs: 40, timeoutMs: 100 }, () => {
    checksMs.push(time.clock.monotonicMs());
    return false;
  });

  expect(result).toBeUndefined();
  expect(checksMs).toEqual([0, 40, 80, 120]);
});

test('an abort ends the pause of pollUntil, and no check follows', async () => {
  const stop = new AbortController();
  const after = (): { cancel(): void } => {
    queueMicrotask(() => stop.abort());
    return { cancel: () => undefined };
  };
  let checks = 0;

  const result = await pollUntil(
    { ...instantTime(), timers: { after } },
    { intervalMs: 5, signal: stop.signal },
    () => {
      checks += 1;
      return false;
    },
  );

  expect(result).toBeUndefined();
  expect(checks).toBe(1);
});

test('pollUntil rejects with the error of a check', async () => {
  await expect(
    pollUntil(instantTime(), { intervalMs: 5 }, (attempt) => attempt === 2 && fail(attempt)),
  ).rejects.toThrow('attempt 2');
});
