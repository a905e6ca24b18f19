/** Writes and checks a few records around a fault, and checks the refusal of a start. */

import kafkajs from 'kafkajs';
import { expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import { NodeDidNotStart, type NodeOptions, type RunningNode, startNodeProcess } from '../../support/node-process.ts';
import { createTopic, quietKafka, readPartition } from '../../support/topics.ts';

/** Partition 0 of a topic. */
interface Target {
  readonly kafka: string;
  readonly topic: string;
}

const sentenceCharactersMin = 20;

/**
 * Starts a node that must refuse to start: with a non-zero exit code and one sentence with the reason, and without a
 * stack trace.
 */
export async function expectRefusal(options: NodeOptions, message: RegExp): Promise<void> {
  const started = await startOrRefusal(options);
  if (!(started instanceof NodeDidNotStart)) {
    await started.kill();
    expect.fail('the node started although it must refuse');
  }
  const { code, output } = started;
  expectFailureCode(code);
  expect.soft(output, 'a stack trace instead of a sentence').not.toMatch(/^\s+at .+:\d+:\d+/m);
  const sentence = output.split('\n').find((line) => message.test(line)) ?? '';
  expect
    .soft(sentence.length, `the line with ${String(message)} in: ${output}`)
    .toBeGreaterThanOrEqual(sentenceCharactersMin);
  console.log(`    said: ${sentence.trim().slice(0, 240)}`);
}

export function startOrRefusal(options: NodeOptions): Promise<RunningNode | NodeDidNotStart> {
  return startNodeProcess(options).catch((error: unknown) => {
    if (error instanceof NodeDidNotStart) return error;
    throw error;
  });
}

export function expectFailureCode(code: number | null): void {
  expect.soft(code, 'the node neither started nor ended').not.toBeNull();
  expect.soft(code, 'the exit code').not.toBe(0);
}

/** Creates a topic with one partition. */
export async function newTopic(node: SingleNode, topic: string, configs: Record<string, string> = {}): Promise<Target> {
  const kafka = node.kafkaBootstrap();
  await createTopic(kafka, topic, 1, configs);
  return { kafka, topic };
}

/** Writes `name-0`, `name-1` … until one fails or the count is reached. Returns the number of acknowledged records. */
export async function writeUntilFailure(
  target: Target,
  name: string,
  count: number,
  valueBytes = 100,
): Promise<{ acknowledged: number; error: Error | undefined }> {
  const producer = quietKafka(target.kafka).producer({
    retry: { retries: 2, initialRetryTime: 50 },
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  });
  let acknowledged = 0;
  let error = await producer.connect().then(() => undefined, asError);
  while (acknowledged < count && error === undefined) {
    const size = Math.min(20, count - acknowledged);
    const messages = Array.from({ length: size }, (_, index) => ({
      partition: 0,
      value: `${name}-${acknowledged + index}:`.padEnd(valueBytes, 'x'),
    }));
    try {
      await producer.send({ topic: target.topic, acks: -1, timeout: 5_000, messages });
      acknowledged += size;
    } catch (failure) {
      error = asError(failure);
    }
  }
  await producer.disconnect().catch(() => undefined); // it may never have been connected
  return { acknowledged, error };
}

const asError = (thrown: unknown): Error => (thrown instanceof Error ? thrown : new Error(String(thrown)));

/** No acknowledged record is missing, and no record has bytes that were never sent. */
export async function expectKept(
  target: Target,
  name: string,
  acknowledged: number,
  when = 'at the end',
): Promise<void> {
  const found: string[] = [];
  await readPartition(target.kafka, { topic: target.topic, partition: 0 }, ({ value }) =>
    found.push(value?.toString('latin1') ?? ''),
  );
  const mine = found
    .filter((value) => value.startsWith(`${name}-`))
    .map((value) => Number(/-(\d+):x*$/.exec(value)?.[1] ?? -1));
  const there = new Set(mine);
  const missing = Array.from({ length: acknowledged }, (_, index) => index).filter((index) => !there.has(index));
  expect.soft(missing, `the acknowledged records "${name}" that are gone ${when}`).toEqual([]);
  expect.soft(there.has(-1), `a record came back with other bytes than were sent ${when}`).toBe(false);
}
