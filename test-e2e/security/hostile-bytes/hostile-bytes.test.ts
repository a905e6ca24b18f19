/**
 * Invalid bytes on every port of a real node, while other clients are served. FAULT-138, FAULT-139, FAULT-140,
 * FAULT-141, FAULT-142 (effects of invalid bytes), FAULT-164 (the event loop is not blocked) and FAULT-165 (no input
 * ends the process).
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { slowness } from '../../support/machine-speed.ts';
import type { RunningNode } from '../../support/node-process.ts';
import { root, typescript } from '../../support/processes.ts';
import { firstSeed, sized } from '../../support/settings.ts';
import { expectWithin, test } from '../../support/test.ts';
import { sleep } from '../../support/wait.ts';
import { startProbes } from './probe.ts';

/** The values from which the result is judged. */
const loopDelayP999MsMax = 50;
const residentGrowthBytesMax = 512 * 1024 * 1024;
const probeWriteMsMax = 5_000;
const checkEveryMs = 500;
const framesAskedMax = 20;

const frames = sized(20_000);
/** Only these listeners, to examine a problem. Empty: all. */
const only = process.env['OTTLA_E2E_LISTENERS'] ?? '';

interface LoopFigures {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}

interface LoopFile {
  readonly delay: LoopFigures;
  readonly own: LoopFigures;
  readonly crashes: readonly string[];
}

test('invalid bytes neither end nor block a node, and other clients are served', async ({ folder, startNode }) => {
  const loopFile = join(folder, 'loop.json');
  const loopDelayMsMax = loopDelayP999MsMax * (await slowness());
  const node = await startNode({
    nodeFlags: ['--import', `${root}test-e2e/security/hostile-bytes/watch-loop.mjs`],
    env: { LOOP_FIGURES_FILE: loopFile },
  });

  await attackNode(node.process);

  expect.soft(await node.stop(), 'the exit code of the node').toBe(0);
  expect(existsSync(loopFile), 'the node has neither crashed nor stopped too late to write its figures').toBe(true);
  const loop = JSON.parse(readFileSync(loopFile, 'utf8')) as LoopFile;
  expect.soft(loop.crashes).toEqual([]);
  expectShortDelays(loop, loopDelayMsMax);
});

async function attackNode(node: RunningNode): Promise<void> {
  const probes = await startProbes(`127.0.0.1:${node.ports.kafka}`, `127.0.0.1:${node.ports.grpc}`);
  await sleep(3_000);
  const watch = new Watch(node);
  const code = await startAttacker(node, watch);
  await watch.stop();
  const results = await Promise.all(probes.map((probe) => probe.finish()));
  for (const { name, acknowledged, read, slowestMs, problems } of results) {
    console.log(`  ${name}: ${acknowledged} acknowledged, ${read} read, slowest write ${slowestMs.toFixed(0)} ms`);
    expect.soft(problems, `the failed calls and the wrong or lost records of ${name}`).toEqual([]);
    expect.soft(acknowledged, `the acknowledged records of ${name}`).toBeGreaterThan(0);
    expectWithin(`a write of ${name}`, slowestMs, probeWriteMsMax);
  }
  expect.soft(code, 'the exit code of the attacker').toBe(0);
}

function startAttacker(node: RunningNode, watch: Watch): Promise<number> {
  const parameters = ['--ports', JSON.stringify(node.ports), '--seed', String(firstSeed), '--frames', String(frames)];
  const [command = '', ...rest] = typescript(
    'test-e2e/security/hostile-bytes/attack.ts',
    ...parameters,
    '--only',
    only,
  );
  const env = { ...process.env, NODE_OPTIONS: '--max-old-space-size=1024' };
  const child = spawn(command, rest, { cwd: root, env, stdio: ['pipe', 'pipe', 'inherit'] });
  watch.follow(child);
  return new Promise((resolve) => {
    child.on('close', (code) => resolve(code ?? 128));
  });
}

/** Checks the memory and the log of the node during the run. */
class Watch {
  readonly #defects: string[] = [];
  readonly #node: RunningNode;
  readonly #residentBytes: number;
  readonly #timer: NodeJS.Timeout;
  readonly #seen = new Set<string>();
  #attacker: ChildProcess | undefined;
  #mostBytes = 0;

  constructor(node: RunningNode) {
    this.#node = node;
    this.#residentBytes = node.residentBytes();
    this.#timer = setInterval(() => this.#check(), checkEveryMs);
  }

  follow(attacker: ChildProcess): void {
    this.#attacker = attacker;
    attacker.stdin?.on('error', () => undefined);
    attacker.stdout?.on('data', (chunk: Buffer) =>
      console.log(chunk.toString('utf8').trimEnd().replaceAll(/^/gm, '  ')),
    );
  }

  async stop(): Promise<void> {
    await sleep(checkEveryMs);
    this.#check();
    clearInterval(this.#timer);
    const megabytes = (bytes: number): string => `${Math.round(bytes / 1024 / 1024)} MB`;
    console.log(`  resident ${megabytes(this.#residentBytes)} before, at most ${megabytes(this.#mostBytes)}`);
    expect
      .soft(this.#mostBytes - this.#residentBytes, 'the growth of resident memory')
      .toBeLessThanOrEqual(residentGrowthBytesMax);
    expect.soft(this.#defects, 'the log lines that no input may cause').toEqual([]);
  }

  #check(): void {
    const bytes = this.#node.residentBytes();
    if (bytes === 0) this.#attacker?.kill();
    this.#mostBytes = Math.max(this.#mostBytes, bytes);
    for (const line of this.#node.output().split('\n').filter(isDefect)) this.#defect(line);
  }

  /** A problem is reported once, with the frames that were sent from the port in that line. */
  #defect(line: string): void {
    if (this.#seen.has(line)) return;
    this.#seen.add(line);
    if (this.#defects.length >= framesAskedMax) return;
    this.#defects.push(line.slice(0, 1_500));
    const port = /"?port"?[=: ]+(\d+)/.exec(line)?.[1];
    if (port !== undefined) this.#attacker?.stdin?.write(`port ${port}\n`);
  }
}

/** Lines of a node's log that no input may cause. */
function isDefect(line: string): boolean {
  return /kafka\.connection\.failed|unhandled|uncaught|TypeError|RangeError|ReferenceError|Maximum call stack|FATAL/i.test(
    line,
  );
}

function expectShortDelays({ delay, own }: LoopFile, delayMsMax: number): void {
  const reported = ({ p50Ms, p99Ms, p999Ms, maxMs }: LoopFigures): string =>
    [p50Ms, p99Ms, p999Ms, maxMs].map((ms) => ms.toFixed(1)).join(' / ');
  console.log(
    `  event-loop delay p50 / p99 / p99.9 / max: ${reported(delay)} ms; of it computing: ${reported(own)} ms`,
  );
  expectWithin('the delay of the event loop (p99.9)', delay.p999Ms, delayMsMax);
}
