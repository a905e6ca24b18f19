/**
 * A node with little memory and few open files, under loads at and above its limits: each load works or is refused
 * within a second with a useful message, an honest client is still served, and the node never crashes.
 */

import { type Found, findProcessFiles } from '../../support/requirements.ts';
import { test as base, expectWithin, shareIfFound } from '../../support/test.ts';
import { sleep } from '../../support/wait.ts';
import { type Stage, startStage } from '../hostile/stage.ts';
import { fullLog } from './full-log.ts';
import { killedWithPartitions } from './killed-with-partitions.ts';
import { largeValues } from './large-values.ts';
import type { Load } from './load.ts';
import { mostElements, tooManyElements } from './many-elements.ts';
import { manyPartitions } from './many-partitions.ts';
import { manyUploads } from './many-uploads.ts';
import { timeLookups } from './time-lookups.ts';
import { tooLarge } from './too-large.ts';
import { slowReaders, waitingFetches } from './waiting.ts';

const loads: readonly Load[] = [
  tooLarge,
  tooManyElements,
  mostElements,
  timeLookups,
  slowReaders,
  waitingFetches,
  largeValues,
];
const bounds = { heapMebibytes: 256, openFilesMax: 1024 };
/** It has room for fewer partitions, and is full sooner. */
const smallHeap = { heapMebibytes: 128, openFilesMax: 1024 };
/** The limit for an honest client's round of produce and fetch, at the 99th percentile. */
const roundMsMax = 250;

/** The time after which the node has written the delays of its event loop. */
const figuresMs = 1100;

const test = base.extend<{ shared: Found<Stage> }>({
  shared: [shareIfFound(findProcessFiles, () => startStage(bounds)), { scope: 'file' }],
});

for (const load of loads) test(load.name, ({ need, shared }) => beside(need(shared), load));

test('after these loads the node has closed their sockets, and stops normally', ({ need, shared }) =>
  need(shared).expectCleanEnd());

for (const [load, ownBounds] of [
  [manyPartitions, smallHeap],
  [fullLog, { ...bounds, logFile: '/dev/full' }],
] as const)
  test(load.name, async ({ need }) => {
    need(findProcessFiles());
    await using stage = await startStage(ownBounds);

    await beside(stage, load);

    await stage.expectCleanEnd();
  });

test('a killed node with more partitions than open files starts again with all records', async ({ startNode }) => {
  const { openFilesMax, heapMebibytes } = bounds;

  await killedWithPartitions(await startNode({ openFilesMax, nodeFlags: [`--max-old-space-size=${heapMebibytes}`] }));
});

test('1,000 busy producers stay within the memory budget', async ({ need, startNode }) => {
  need(findProcessFiles());

  await manyUploads((await startNode()).process);
});

async function beside(stage: Stage, { prepare }: Load): Promise<void> {
  const begin = await prepare(stage);
  const probe = await stage.probe();
  process.kill(stage.node.pid, 'SIGUSR2');
  await begin(stage).catch(async (error: unknown) => {
    // The next load uses the same node.
    await probe.stop();
    throw error;
  });
  await sleep(figuresMs);
  const { own } = stage.loopDelay();
  const { rounds, p50, p99, max } = await probe.stop();
  const memory = `${(stage.node.residentBytes() / 1_048_576).toFixed(0)} MiB`;
  const figures = `p50 ${p50.toFixed(1)} p99 ${p99.toFixed(1)} max ${max.toFixed(0)} ms`;
  console.log(`  an honest client had ${rounds} rounds, ${figures}; the node has ${memory}`);
  console.log(
    `  the event loop computed for ${own.p99.toFixed(1)} ms (p99) and ${own.max.toFixed(0)} ms (max) at a time`,
  );
  expectWithin('a turn of the event loop (p99)', own.p99, roundMsMax);
  expectWithin('a round (p99)', p99, roundMsMax);
}
