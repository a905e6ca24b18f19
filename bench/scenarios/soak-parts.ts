/** Whether the heap of a node remains level while all its parts are in use, and their clients come and go. */
import { spawn } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Coordination } from '@ottla/coordination';
import { program } from '../../test-e2e/support/node-process.ts';
import { runToEnd } from '../../test-e2e/support/processes.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { endWithUs, makeFolder, removeFolder } from '../lib/cleanup.ts';
import { heapFlags, liveHeapBytes } from '../lib/live-heap.ts';
import { type BenchNode, withNode } from '../lib/nodes.ts';
import { type Program, withProgram } from '../lib/programs.ts';
import { slopeOf, spreadOf } from '../lib/statistics.ts';
import type { AllPartsLoad } from '../loads/all-parts.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import type { BenchContext, Scenario } from './scenario.ts';

/** What a node keeps for a day or more would look like a leak, so it expires during the warm-up. */
const settings = [
  'producer.id.expiration.ms=180000',
  'transactional.id.expiration.ms=180000',
  'backup.enable=true',
  'backup.interval.ms=60000',
  'backup.retention.ms=180000',
];
const tiered = {
  'remote.storage.enable': 'true',
  'segment.ms': '30000',
  'local.retention.ms': '30000',
  'retention.ms': '300000',
};
const warmupShare = 0.2;

interface Parties {
  readonly node: BenchNode;
  readonly source: BenchNode;
  readonly application: Program;
  readonly folder: string;
}

export const soakPartsScenario: Scenario = {
  name: 'soak-parts',
  about: 'the heap of a node while all its parts are in use (--minutes)',
  run: (context) => {
    const folder = makeFolder('soak');
    const bucket = makeFolder('bucket');
    return withNode(
      (node) =>
        withNode((source) =>
          withProgram('loads/all-parts.ts', (application) => soak(context, { node, source, application, folder })),
        ),
      ['--remote-storage-url', pathToFileURL(bucket).href, ...settings.flatMap((one) => ['--set', one])],
      heapFlags(join(folder, 'heap')),
    ).finally(() => [folder, bucket].forEach(removeFolder));
  },
};

async function soak(context: BenchContext, parties: Parties): Promise<ScenarioResult> {
  const { node, source, folder } = parties;
  await source.admin.createTopics([{ name: 'mirrored' }]);
  await node.admin.createTopics([
    { name: 'tiered', partitions: 4, configs: tiered },
    { name: 'ledger', configs: { 'key.index.enable': 'true' } },
  ]);
  const ottla = (...words: string[]): string[] => [program, ...words, '--bootstrap-server', addressOf(node)];
  const from = `127.0.0.1:${source.process.ports.kafka}`;
  const link = await runToEnd([process.execPath, ...ottla('mirror', 'create', 'source', '--from', from)]);
  if (link.code !== 0) throw new Error(link.stderr);
  const config = join(folder, 'sink.json');
  const file = join(folder, 'lines');
  const sink = { 'connector.class': 'file-sink', topics: 'tiered', file };
  writeFileSync(config, JSON.stringify({ ...sink, 'key.converter': 'string', 'value.converter': 'string' }));
  const worker = spawn(process.execPath, ottla('connect', 'run', config), { stdio: ['ignore', 'ignore', 'inherit'] });
  endWithUs(worker);
  try {
    await fillHistories(node, context.options.quick ? 1 : 125);
    const result = await measure(context, parties);
    await until('the sink has written', () => (statSync(file, { throwIfNoEntry: false })?.size ?? 0) > 0, 60_000);
    return result;
  } finally {
    worker.kill('SIGKILL');
  }
}

async function measure({ options, progress }: BenchContext, parties: Parties): Promise<ScenarioResult> {
  const { node, source, application, folder } = parties;
  const load: AllPartsLoad = {
    bootstrapServers: addressOf(node),
    httpUrl: `http://127.0.0.1:${node.process.ports.http}`,
    sourceServers: addressOf(source),
    seconds: options.quick ? 1 : 60,
  };
  const startMs = performance.now();
  const points: [minutes: number, mebibytes: number][] = [];
  let rounds = 0;
  for (let minutes = 0; minutes < options.minutes || points.length < 3;) {
    rounds += await application.call<number>(load);
    const mebibytes = (await liveHeapBytes(node.process.pid, join(folder, 'heap'))) / 2 ** 20;
    minutes = (performance.now() - startMs) / 60_000;
    points.push([minutes, mebibytes]);
    progress(`${minutes.toFixed(0)} of ${options.minutes} minutes: ${rounds} rounds, ${mebibytes.toFixed(2)} MiB`);
  }
  const slope = 60 * slopeOf(points.slice(Math.floor(points.length * warmupShare)));
  const measures = [
    { name: 'slope of the heap (after collections)', unit: 'MiB/h', value: spreadOf([slope]), wanted: '<= 2' },
    { name: 'heap after collections', unit: 'MiB', value: spreadOf(points.map(([, mebibytes]) => mebibytes)) },
    { name: 'uses of each part', unit: 'rounds', value: spreadOf([rounds]) },
  ];
  return { ...nothing, measures };
}

/** The metadata keeps its last 20,000 changes. At the rate of the load, that history would grow for most of an hour. */
async function fillHistories(node: BenchNode, rounds: number): Promise<void> {
  await using coordination = new Coordination({ bootstrapServers: addressOf(node) });
  const session = await coordination.openSession();
  const lockOnce = (_: unknown, key: number) => session.lock(`key-${key}`).then((lock) => lock.release());
  for (let round = 0; round < rounds; round += 1) await Promise.all(Array.from({ length: 100 }, lockOnce));
}

function addressOf(node: BenchNode): string {
  return `127.0.0.1:${node.process.ports.grpc}`;
}
