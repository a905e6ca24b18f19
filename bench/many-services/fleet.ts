/** The clients of many small services (`fleet/main.go`), and what a turn of them costs a cluster. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { gatherOutput } from '../../test-e2e/support/node-process.ts';
import { wakeUpsOf } from '../../test-e2e/support/process-stat.ts';
import type { Found } from '../../test-e2e/support/requirements.ts';
import { endWithUs } from '../lib/cleanup.ts';
import { withCpuUse } from '../lib/cpu-use.ts';
import { findGoProgram } from '../lib/go-program.ts';
import { sleep } from '../lib/pace.ts';
import { type Candidate, makeTopic, sumOf } from '../versus/candidate.ts';

/** The figures are those of all nodes together. A turn without records has no latencies. */
export interface Turn {
  readonly corePercent: number;
  readonly eventLoopPercent: number;
  readonly compilerPercent: number;
  readonly wakeUpsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface Fleet {
  /** Resolves when both groups of each topic have read each record once. At a rate of 0, the consumers only wait. */
  run(recordsPerSecond: number, seconds: number): Promise<Turn>;
  stop(): void;
}

const partitions = 3;

export const findFleet = (): Promise<Found<string>> =>
  findGoProgram('many-services/fleet', 'the client of many services');

/** Creates the topics, and starts one producer and two groups for each. */
export async function startFleet(program: string, cluster: Candidate, topicCount: number): Promise<Fleet> {
  const topics = Array.from({ length: topicCount }, (_, index) => `service-${index}`);
  for (const topic of topics) await makeTopic(cluster, topic, {}, partitions);
  const child = spawn(program, [cluster.bootstrap, ...topics]);
  endWithUs(child);
  // If the program has exited, the next turn reports its output.
  child.stdin.on('error', () => undefined);
  const printed = gatherOutput(child);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const exited = (): Error => new Error(`the clients of ${cluster.name} have exited: ${printed().slice(-500)}`);
  const send = async (records: number, seconds: number): Promise<readonly number[]> => {
    if (records === 0) {
      await sleep(seconds * 1000);
      if (child.exitCode !== null || child.signalCode !== null) throw exited();
      return [];
    }
    child.stdin.write(`${records} ${seconds}\n`);
    const line = await lines.next();
    if (line.done === true) throw exited();
    return line.value.split(' ').map(Number);
  };
  return {
    run: (recordsPerSecond, seconds) =>
      measured(cluster, child.pid ?? 0, () => send(Math.ceil(recordsPerSecond * seconds), seconds)),
    stop: () => void child.kill(),
  };
}

async function measured({ pids }: Candidate, clientPid: number, send: () => Promise<readonly number[]>): Promise<Turn> {
  const { cpu, seconds, ...turn } = await withCpuUse(pids, clientPid, async () => {
    const startMs = performance.now();
    const wakeUpsBefore = sumOf(pids, wakeUpsOf);
    const [p50Ms = Number.NaN, p99Ms = Number.NaN] = await send();
    const tookSeconds = (performance.now() - startMs) / 1000;
    const wakeUpsPerSecond = (sumOf(pids, wakeUpsOf) - wakeUpsBefore) / tookSeconds;
    return { seconds: tookSeconds, wakeUpsPerSecond, p50Ms, p99Ms };
  });
  return {
    ...turn,
    corePercent: (100 * cpu.servers) / seconds,
    eventLoopPercent: (100 * cpu.eventLoops) / seconds,
    compilerPercent: (100 * cpu.compilers) / seconds,
  };
}
