/**
 * A member whose partitions move back and forth, while its coordinator fences it, refuses requests and loses the connection. Every record is
 * processed, no offset above an unprocessed record is committed, and none is committed while another member has the partition.
 */
import { ErrorCode } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Consumer, TopicPartition } from '../../src/index.ts';
import { VirtualCoordinator } from './virtual-coordinator.ts';

type Position = TopicPartition & { readonly offset: number };
type Draw = (limit: number) => number;

const partitions = [0, 1, 2];
const loading = { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message: 'loading' };

/** The ways in which a program processes records. */
const programs: readonly ((
  consumer: Consumer<unknown, unknown>,
  handle: (at: Position) => Promise<void>,
) => Promise<void>)[] = [
  (consumer, handle) => consumer.run({ concurrency: 3, eachRecord: handle }),
  (consumer, handle) => consumer.run({ concurrency: 3, orderBy: 'key', eachRecord: handle }),
  async (consumer, handle) => {
    for await (const record of consumer) await handle(record);
  },
  (consumer, handle) =>
    consumer.run({
      concurrency: 3,
      eachRecord: async ({ topic, partition, offset }) => {
        await handle({ topic, partition, offset });
        await consumer.commit([{ topic, partition, offset: offset + 1 }]).catch(() => undefined);
      },
    }),
];

/** The partitions with their owners, and what was processed. */
class History {
  readonly problems: string[] = [];
  readonly #coordinator: VirtualCoordinator;
  readonly #processed = partitions.map(() => new Set<number>());
  /** The partitions of another member. */
  readonly #others = new Set<number>();
  #assigned: readonly number[] = partitions;
  #assignment = 1;

  constructor(coordinator: VirtualCoordinator) {
    this.#coordinator = coordinator;
    const { committed } = coordinator;
    const set = committed.set.bind(committed);
    committed.set = (partition, offset) => {
      this.#check(partition, offset);
      return set(partition, offset);
    };
  }

  processed({ partition, offset }: Position): void {
    this.#processed[partition]?.add(offset);
  }

  assign(assigned: readonly number[]): void {
    this.#assigned = assigned;
    this.#assignment += 1;
    for (const partition of assigned) this.#others.delete(partition);
    this.#coordinator.assign(...assigned);
  }

  /** Partitions that the member has given up, or lost, go to another member. That one reads some of their records. */
  move(isFenced: boolean, draw: Draw): void {
    const { joins, committed, nodes } = this.#coordinator;
    const last = joins.at(-1);
    const reported = new Set(isFenced ? [] : last?.partitions.flatMap((topic) => topic.partitions));
    if (isFenced || last?.assignment === this.#assignment)
      for (const partition of partitions)
        if (!this.#assigned.includes(partition) && !reported.has(partition)) this.#others.add(partition);
    for (const partition of [...this.#others]) {
      const from = committed.get(partition) ?? 0;
      const to = from + draw((nodes.logs[partition]?.length ?? 0) - from + 1);
      for (let offset = from; offset < to; offset += 1) this.#processed[partition]?.add(offset);
      this.#others.delete(partition);
      committed.set(partition, to);
      this.#others.add(partition);
    }
  }

  unprocessed(): string[] {
    return partitions.flatMap((partition) =>
      [...(this.#coordinator.nodes.logs[partition] ?? []).keys()]
        .filter((offset) => this.#processed[partition]?.has(offset) !== true)
        .map((offset) => `${partition}/${offset}`),
    );
  }

  #check(partition: number, offset: number): void {
    if (this.#others.has(partition)) this.problems.push(`${partition}/${offset} is committed for another member`);
    for (let before = 0; before < offset; before += 1)
      if (this.#processed[partition]?.has(before) !== true)
        this.problems.push(`${partition}/${offset} is committed, and ${before} is not processed`);
  }
}

function seeded(seed: number): Draw {
  let state = seed | 0;
  return (limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    return Math.floor(((state >>> 0) / 2 ** 32) * limit);
  };
}

async function disturb(coordinator: VirtualCoordinator, history: History, draw: Draw): Promise<void> {
  const { nodes, time } = coordinator;
  const some = (): number[] => partitions.filter(() => draw(2) === 0);
  const event = draw(12);
  if (event < 4) nodes.logs = nodes.logs.map((values) => [...values, ...Array.from({ length: draw(6) }, () => 'x')]);
  else if (event < 7) history.assign(some());
  else if (event === 7) coordinator.disconnect();
  else if (event === 8) coordinator.commitRefusal = draw(2) === 0 ? undefined : loading;
  else if (event === 9) coordinator.fetchRefusal = draw(2) === 0 ? undefined : loading;
  else if (event === 10) nodes.isHung = draw(2) === 0;
  else {
    // The member is connected again.
    await time.advance(2000);
    coordinator.fence();
    history.assign(some());
    await time.advance(5);
    history.move(true, draw);
  }
}

async function live(seed: number): Promise<void> {
  const draw = seeded(seed);
  const coordinator = await VirtualCoordinator.start([['x'], ['x'], ['x']], partitions);
  const { time } = coordinator;
  const history = new History(coordinator);
  const program = draw(programs.length);
  const consumer = coordinator.consumer({
    ...{ autoCommitIntervalMs: 500, requestTimeoutMs: 3000, maxPollRecords: 1 + draw(5) },
    enableAutoCommit: program < 3,
  });
  const wait = (ms: number): Promise<void> => new Promise((resolve) => void time.timers.after(ms, resolve));
  const handle = async (record: Position): Promise<void> => {
    await wait(draw(10) === 0 ? draw(4000) : draw(100));
    if (draw(40) === 0) throw new Error('the handler fails');
    history.processed(record);
  };
  let isOver = false;
  const running = (async () => {
    while (!isOver) await programs[program]?.(consumer, handle).catch(() => wait(10));
  })();
  consumer.subscribe(['t']);

  for (let step = 0; step < 60; step += 1) {
    await time.advance(draw(3) === 0 ? draw(3000) : draw(200));
    history.move(false, draw);
    await disturb(coordinator, history, draw);
  }
  Object.assign(coordinator, { commitRefusal: undefined, fetchRefusal: undefined });
  coordinator.nodes.isHung = false;
  history.assign(partitions);
  await time.advance(100_000);

  expect([...history.problems, ...history.unprocessed()]).toEqual([]);
  isOver = true;
  await time.settle(Promise.all([consumer.close(), running]));
}

test('a member processes every record of its partitions, and commits only these', async () => {
  await fc.assert(fc.property(fc.integer(), live), { numRuns: 60 });
}, 60_000);
