/** `npm run typecheck` checks this file. */
import { expectTypeOf, test } from 'vitest';
import type { JobHandler, Queue, Signal, StepJob, StepQueue } from '../../src/index.ts';

test('the result of a step has the type that JSON gives back', () => {
  expectTypeOf(async (job: StepJob) => {
    const order = { at: new Date(), lines: [{ count: 1 }], note: undefined as string | undefined, total: () => 1 };
    expectTypeOf(await job.step('a', () => Promise.resolve(order))).toEqualTypeOf<{
      at: string;
      lines: { count: number }[];
      note: string | undefined;
    }>();
    expectTypeOf(await job.step('b', (): [1, undefined] => [1, undefined])).toEqualTypeOf<[1, undefined]>();
    expectTypeOf(await job.step('c', (): unknown => 1)).toEqualTypeOf<unknown>();
  }).toBeFunction();
});

test('only a wait with a timeout can end without a signal', () => {
  expectTypeOf(async (job: StepJob) => {
    expectTypeOf(await job.waitFor<number>('a')).toEqualTypeOf<Signal<number>>();
    expectTypeOf(await job.waitFor('b', { timeout: '1d' })).toEqualTypeOf<Signal | undefined>();
  }).toBeFunction();
});

test('children take the data of their queue, and give its results', () => {
  expectTypeOf(async (job: StepJob, parts: Queue<number>, runs: StepQueue<number>) => {
    expectTypeOf(await job.children('a', parts.withResult<Date>(), [{ data: 1 }])).toEqualTypeOf<string[]>();
    expectTypeOf(await job.children('b', runs.withResult<number>(), [], { allSettled: true })).toEqualTypeOf<
      PromiseSettledResult<number>[]
    >();
    // @ts-expect-error: the data is no number
    await job.children('c', parts, [{ data: 'text' }]);
  }).toBeFunction();
});

test('a queue with steps is a queue, and a plain job has no steps', () => {
  expectTypeOf<StepQueue<number>>().toExtend<Queue<number>>();
  expectTypeOf<Queue>().not.toHaveProperty('signal');
  expectTypeOf<Parameters<JobHandler>[0]>().not.toHaveProperty('step');
});
