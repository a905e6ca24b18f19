/** The SDK where an application feels it: beside a large heap, across a network, and at the start of the process. */

import { createNodeRandomness } from '@ottla/platform-node';
import { Producer } from '@ottla/producer';
import { delayingProxy } from '../../packages/formats/rpc/test/grpc/delaying-proxy.ts';
import { freePorts } from '../../packages/programs/node/src/cluster/free-ports.ts';
import { root, runToEnd } from '../../test-e2e/support/processes.ts';
import { bullmqVersion, installBullMq } from '../../test-e2e/support/programs/bullmq.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { type BenchOptions, isChosen } from '../lib/options.ts';
import { inTurn, type Pairs } from '../lib/pace.ts';
import { valueOf } from '../lib/prepared-batches.ts';
import { type Program, startProgram } from '../lib/programs.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { ApplicationOutcome, ApplicationWork } from '../peers/application.ts';
import type { ProduceOutcome, Work, WorkOutcome } from '../peers/work.ts';
import { merged, nothing, type ScenarioResult, type Table } from '../report/result.ts';
import { spreadText } from '../report/text.ts';
import type { Scenario } from './scenario.ts';

const host = '127.0.0.1';
const topic = 'application';
const partitions = 6;
const recordBytes = 1024;
const roundTripMs = 30;
/** A load is short, so a pair of the other cases becomes this many. */
const loadsPerPair = 5;

const cases = {
  'consumer beside a heap of 200 MB': consumerBesideHeap,
  'producer with 5 callers and a round trip of 30 ms': (options: BenchOptions) => distantProducer(options, 5, '>= 2.0'),
  'producer with 20 callers and a round trip of 30 ms': (options: BenchOptions) =>
    distantProducer(options, 20, '>= 2.3'),
  'time to load': loadTimes,
};

export const applicationScenario: Scenario = {
  name: 'application',
  about: 'SDK beside KafkaJS with a large heap and with a round trip of 30 ms, and its time to load beside BullMQ',
  peer: `KafkaJS 2.2.4 and BullMQ ${bullmqVersion}`,
  run: async ({ options, progress }) => {
    const results: ScenarioResult[] = [];
    for (const [label, measure] of Object.entries(cases).filter(([name]) => isChosen(options, name))) {
      progress(label);
      results.push(await measure(options));
    }
    return merged(results);
  },
};

function consumerBesideHeap(options: BenchOptions): Promise<ScenarioResult> {
  const records = options.quick ? 6_000 : 300_000;
  const heapBytes = options.quick ? 20e6 : 200e6;
  return withNode(
    async (node) => {
      await fill(node, records);
      const { ports } = node.process;
      const addresses = { kafka: `${host}:${ports.kafka}`, grpc: `${host}:${ports.grpc}` };
      const read = (client: ApplicationWork['client']) => (): Promise<ApplicationOutcome> => {
        const program = startProgram('peers/application.ts', { NODE_OPTIONS: '--expose-gc' });
        const work: ApplicationWork = { client, ...addresses, topic, records, recordBytes, heapBytes };
        return program.call<ApplicationOutcome>(work).finally(() => program.stop());
      };
      const outcomes = await inTurn(options.pairs, read('KafkaJS'), read('Ottla'));
      const stallMs = ({ stallMsMax }: ApplicationOutcome): number => stallMsMax;
      const table = tableOf('A consumer in an application with 200 MB on its heap', outcomes, {
        ...rateColumns,
        'longest stall, ms': stallMs,
        'full collections': ({ fullCollections }) => fullCollections,
      });
      const measures = [
        ratioOf('consumer: rate', outcomes, rateOf, '>= 1.5'),
        ratioOf('consumer: longest stall', outcomes, stallMs, '<= 1.0'),
      ];
      return { ...nothing, measures, tables: [table] };
    },
    ['--set', 'group.initial.rebalance.delay.ms=0'],
  );
}

async function fill(node: BenchNode, count: number): Promise<void> {
  await node.createTopic({ name: topic, partitions, flushPolicy: 'group' });
  await using producer = new Producer({ bootstrapServers: `${host}:${node.process.ports.grpc}` });
  const value = valueOf(recordBytes);
  const records = Array.from({ length: 6_000 }, (_, index) => ({ topic, partition: index % partitions, value }));
  for (let sent = 0; sent < count; sent += records.length) await producer.sendMany(records);
}

async function distantProducer(options: BenchOptions, callers: number, wanted: string): Promise<ScenarioResult> {
  const outcomes = await withDistantNode(async (node, addresses) => {
    const theirs = startProgram('peers/kafkajs-peer.ts');
    const ours = startProgram('peers/ottla-peer.ts');
    const warmupSeconds = options.quick ? 0.1 : 1;
    const { seconds } = options;
    const work: Work = { kind: 'batches', ...addresses, topic, recordBytes, callers, warmupSeconds, seconds };
    const write = (program: Program) => async (): Promise<WorkOutcome> => {
      await node.createTopic({ name: topic, partitions, flushPolicy: 'group' });
      const outcome = await program.call<ProduceOutcome>(work);
      const stored = await node.recordsIn(topic, partitions);
      if (stored !== outcome.acknowledged)
        throw new Error(`${outcome.acknowledged} records were acknowledged, the log has ${stored}`);
      await node.deleteTopic(topic);
      return outcome;
    };
    return await inTurn(options.pairs, write(theirs), write(ours)).finally(() =>
      Promise.all([theirs.stop(), ours.stop()]),
    );
  });
  const title = `A producer with a round trip of ${roundTripMs} ms: arrays of 1,000 records, ${callers} in flight`;
  const measures = [ratioOf(`producer with ${callers} callers: rate`, outcomes, rateOf, wanted)];
  return { ...nothing, measures, tables: [tableOf(title, outcomes, rateColumns)] };
}

/** The node advertises the ports of the proxies, so that the delay applies to all connections of a client. */
async function withDistantNode<Result>(
  use: (node: BenchNode, addresses: Pick<Work, 'kafka' | 'grpc'>) => Promise<Result>,
): Promise<Result> {
  const [kafkaPort = 0, grpcPort = 0] = await freePorts(host, 2, createNodeRandomness());
  const kafka = await delayingProxy(kafkaPort, roundTripMs);
  const grpc = await delayingProxy(grpcPort, roundTripMs);
  const flags = Object.entries({
    listeners: `PLAINTEXT://${host}:${kafkaPort}`,
    'advertised.listeners': `PLAINTEXT://${host}:${kafka.port}`,
    'grpc.listeners': `PLAINTEXT://${host}:${grpcPort}`,
    'grpc.advertised.listeners': `PLAINTEXT://${host}:${grpc.port}`,
  }).flatMap(([name, value]) => ['--set', `${name}=${value}`]);
  try {
    return await withNode((node) => use(node, { kafka: `${host}:${kafka.port}`, grpc: `${host}:${grpc.port}` }), flags);
  } finally {
    kafka.close();
    grpc.close();
  }
}

async function loadTimes({ pairs, quick }: BenchOptions): Promise<ScenarioResult> {
  const bullMqFolder = await installBullMq();
  const results: ScenarioResult[] = [];
  for (const entry of ['ottla', 'ottla/client']) {
    const { first: theirs, second: ours } = await inTurn(
      quick ? 1 : loadsPerPair * pairs,
      () => importMs('bullmq', bullMqFolder),
      () => importMs(entry, root),
    );
    const row = [entry, spreadText(spreadOf(ours)), spreadText(spreadOf(theirs))];
    results.push({
      ...nothing,
      measures: [{ name: `time to load ${entry}`, unit: 'of BullMQ', value: ratiosOf(ours, theirs), wanted: '<= 1.2' }],
      tables: [{ title: `Time to load ${entry}, ms`, columns: ['import', 'Ottla', 'BullMQ'], rows: [row] }],
    });
  }
  return merged(results);
}

/** In a new process, without the start of Node. */
async function importMs(name: string, cwd: string): Promise<number> {
  const script = `const startMs = performance.now(); await import('${name}'); console.log(String(performance.now() - startMs));`;
  const { code, stdout, stderr } = await runToEnd([process.execPath, '--input-type=module', '-e', script], { cwd });
  if (code !== 0) throw new Error(`${name} cannot be imported: ${stderr}`);
  return Number(stdout);
}

const rateOf = ({ records, seconds }: WorkOutcome): number => records / seconds;

const rateColumns = {
  'records/s': rateOf,
  'CPU s/M': ({ records, cpuSeconds }: WorkOutcome): number => (cpuSeconds / records) * 1e6,
};

function ratioOf<Outcome>(
  name: string,
  { first: theirs, second: ours }: Pairs<Outcome>,
  of: (one: Outcome) => number,
  wanted: string,
) {
  return { name, unit: 'of KafkaJS', value: ratiosOf(ours.map(of), theirs.map(of)), wanted };
}

function tableOf<Outcome>(
  title: string,
  { first: theirs, second: ours }: Pairs<Outcome>,
  columns: Readonly<Record<string, (one: Outcome) => number>>,
): Table {
  const cells = (outcomes: readonly Outcome[]): string[] =>
    Object.values(columns).map((of) => spreadText(spreadOf(outcomes.map(of))));
  return {
    title,
    columns: ['client', ...Object.keys(columns)],
    rows: [
      ['Ottla', ...cells(ours)],
      ['KafkaJS', ...cells(theirs)],
    ],
  };
}
