/** One node with a virtual clock, and applications on it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type ClientOptions, wait } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { type Cluster, type StartClusterOptions, startCluster } from '@ottla/node';
import { Producer, type ProducerRecord, type Transaction } from '@ottla/producer';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { Streams, type StreamsOptions, serdes, Topology } from '../src/index.ts';

export let cluster: Cluster;
export let client: ClientOptions;
export let admin: Admin;
export let producer: Producer;
export const settle = <Result>(promise: Promise<Result>): Promise<Result> => cluster.clock.settle(promise);
export const pause = (delayMs: number): Promise<void> => settle(wait(cluster.clientPlatform.timers, delayMs));

/** Settings with which a node starts sooner. */
export const fewPartitions = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };

export const shortTimeouts = { sessionTimeoutMs: 1_000, transactionTimeoutMs: 1_000, requestTimeoutMs: 2_000 };
export const rareCommits = { commitIntervalMs: 30_000, transactionTimeoutMs: 60_000 };

/** Gives the tests of a file one node. */
export function useCluster(settings: StartClusterOptions['settings'] = {}): void {
  beforeAll(async () => {
    cluster = await startCluster({ brokers: 1, clock: 'virtual', startTime: new Date('2024-01-01'), settings });
    client = { bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform };
    admin = new Admin(client);
    producer = new Producer(client);
  });

  afterAll(async () => {
    await settle(Promise.all([admin.close(), producer.close()]));
    await cluster.stop();
  });
}

export async function create(partitions: number, ...names: string[]): Promise<void> {
  await settle(admin.createTopics(names.map((name) => ({ name, partitions }))));
}

export function send(topic: string, words: string): Promise<unknown> {
  return settle(producer.sendMany(words.split(' ').map((value) => ({ topic, value }))));
}

export function instance(topology: Topology, applicationId: string, options: Partial<StreamsOptions> = {}): Streams {
  const streams = new Streams(topology, { ...client, applicationId, ...options });
  onTestFinished(() => settle(streams.close()));
  return streams;
}

export async function started(...parameters: Parameters<typeof instance>): Promise<Streams> {
  const streams = instance(...parameters);
  await settle(streams.start());
  await settle(streams.waitFor());
  return streams;
}

export function counting(name: string, isFiltered = false, store = 'counts'): Topology {
  const topology = new Topology();
  const words = isFiltered ? topology.stream(name).filter(() => true) : topology.stream(name);
  words
    .groupBy((_key, word) => word)
    .count(store)
    .toStream()
    .to(`${name}-out`);
  return topology;
}

/** Counts the records of each key in a single stage, so that one commit has all results of a record. */
export function countingKeys(name: string): Topology {
  const topology = new Topology();
  topology.stream(name).groupByKey().count('counts').toStream().to(`${name}-out`);
  return topology;
}

export function sendKeys(topic: string, keys: string): Promise<unknown> {
  return settle(producer.sendMany(keys.split(' ').map((key) => ({ topic, key, value: 'x' }))));
}

/** Leaves a transaction with this record open. */
export async function openTransaction(record: ProducerRecord<string, string>): Promise<Transaction> {
  const writer = new Producer({ ...client, transactionalId: record.topic });
  onTestFinished(() => settle(writer.close()));
  const transaction = await settle(writer.beginTransaction());
  await settle(transaction.send(record));
  return transaction;
}

export async function readAll(topic: string): Promise<string[]> {
  // The values of a changelog are not valid UTF-8.
  const lenient = { deserialize: (bytes: Uint8Array | null) => bytes && new TextDecoder().decode(bytes) };
  const texts = { keyDeserializer: serdes.string, valueDeserializer: lenient };
  const consumer = new Consumer({ ...client, ...texts, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
  consumer.assign(await settle(consumer.partitionsFor(topic)));
  const all: string[] = [];
  for (let records; (records = await settle(consumer.poll(600))).length > 0;)
    all.push(...records.map(({ key, value }) => `${String(key)}=${String(value)}`));
  await settle(consumer.close());
  return all;
}

/** The application and its input topic have the same name. */
export async function committedOffset(name: string): Promise<number> {
  const consumer = new Consumer({ ...client, groupId: name });
  const [committed] = await settle(consumer.committed([{ topic: name, partition: 0 }]));
  await settle(consumer.close());
  return committed?.offset ?? 0;
}

export const countsOf = (...all: Streams[]): object =>
  Object.fromEntries(all.flatMap((one) => [...one.view('counts').range()]));

export function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-streams-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

/** For work that also waits for the real disk, during which `settle` would let the virtual clock run far ahead. */
export async function slowly<Result>(work: Promise<Result>): Promise<Result> {
  const state = { isDone: false };
  const end = (): void => void (state.isDone = true);
  work.then(end, end);
  await expect.poll(async () => (await cluster.clock.advance(250), state.isDone), { interval: 1 }).toBe(true);
  return work;
}
