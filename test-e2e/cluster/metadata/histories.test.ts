/**
 * Histories of keys on three real processes, one of which is killed, suspended or partitioned: each history must be
 * linearizable, by search and by its revisions. Failed histories are stored as files.
 */
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RpcNetwork } from '@ottla/base';
import { nodeClock, nodeTimers } from '@ottla/platform-node';
import { createGrpcNetwork } from '@ottla/rpc';
import {
  type CallCondition,
  type CallOperation,
  checkLinearizability,
  checkRevisions,
  type KeyRequest,
  type KeyView,
  Recorder,
} from '@ottla/simulator';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { expect, onTestFailed } from 'vitest';
import type { Member, RealCluster } from '../../support/cluster/real-cluster.ts';
import { firstSeed as seed, sized } from '../../support/settings.ts';
import { testWithCluster } from '../../support/test.ts';
import { sleep } from '../../support/wait.ts';
import { KeyClient } from './key-client.ts';

const histories = sized(3);
const responsesMin = 1_000;
const clients = 8;
const keys = 5;
const pauseMsMost = 30;
const calmMs = 700;
const withinMs = 90_000;

type Fault = 'kill' | 'pause' | 'unreached';
const faults: readonly Fault[] = ['kill', 'pause', 'unreached'];

const test = testWithCluster();

for (let number = 0; number < histories; number += 1)
  test(`history ${number} is linearizable`, ({ cluster }) => oneHistory(cluster, number));

async function oneHistory(cluster: RealCluster, number: number): Promise<void> {
  const random = createSeededRandomness(seed).stream(`history ${number}`);
  const recorder = new Recorder({ now: () => performance.now() });
  const world: World = {
    recorder,
    prefix: `/history/${number}/`,
    rpc: createGrpcNetwork({ clock: nodeClock, timers: nodeTimers }),
    ports: cluster.members.map(({ ports }) => ports.grpc),
    isOver: false,
    values: 0,
  };
  const running = Array.from({ length: clients }, (_, at) => runClient(world, at, random.stream(`client ${at}`)));
  const reported: string[] = [];
  const endMs = performance.now() + withinMs;
  try {
    while (reported.length < 2 || recorder.responded < responsesMin) {
      if (performance.now() > endMs) break;
      await sleep(calmMs);
      reported.push(await injectFaults(cluster, faults[(number + reported.length) % faults.length] ?? 'kill', random));
    }
    await sleep(calmMs);
  } finally {
    world.isOver = true;
  }
  await Promise.all(running);
  evaluate(recorder, number, reported);
}

function evaluate(recorder: Recorder, number: number, reported: readonly string[]): void {
  const { responded } = recorder;
  const history = recorder.history();
  const verdict = checkLinearizability(history);
  const revisions = checkRevisions(history);
  const unknown = history.length - responded;
  console.log(
    `  history ${number}: ${responded} completed, ${unknown} unknown, ${reported.join(', ')}: ${verdict.kind}`,
  );
  onTestFailed(() => {
    const file = join(tmpdir(), `ottla-history-${seed}-${number}.jsonl`);
    writeFileSync(file, history.map((call) => `${JSON.stringify(call)}\n`).join(''));
    console.log(`  the history is kept in ${file}`);
  });
  expect.soft(verdict.kind, verdict.kind === 'linearizable' ? '' : verdict.message).toBe('linearizable');
  expect.soft(revisions.slice(0, 3), 'the first contradictions among its revisions').toEqual([]);
  expect.soft(responded, 'the completed calls').toBeGreaterThanOrEqual(responsesMin);
}

interface World {
  readonly recorder: Recorder;
  readonly prefix: string;
  readonly rpc: RpcNetwork;
  readonly ports: readonly number[];
  isOver: boolean;
  values: number;
}

async function runClient(world: World, at: number, random: SeededRandomness): Promise<void> {
  const client = new KeyClient(world.rpc, world.ports, at);
  const seen = new Map<string, KeyView | null>();
  while (!world.isOver) {
    const request = drawRequest(world, random, seen);
    const call = world.recorder.call(`client ${at}`, request);
    const outcome = await client.ask(request);
    if (outcome.kind === 'refused') call.refused();
    else if (outcome.kind === 'unknown') call.unknown();
    else {
      call.responded(outcome.result);
      if (request.kind === 'get' && outcome.result.kind === 'get') seen.set(request.path, outcome.result.key);
    }
    await sleep(random.below(pauseMsMost));
  }
  client.close();
}

/** Usually reads and writes of one key. Some are compare and set, some use two keys, and some are lists. */
function drawRequest(world: World, random: SeededRandomness, seen: ReadonlyMap<string, KeyView | null>): KeyRequest {
  const path = `${world.prefix}${random.below(keys)}`;
  const other = `${world.prefix}${random.below(keys)}`;
  const put = (where: string): CallOperation => {
    world.values += 1;
    return { kind: 'put', path: where, value: `v${world.values}` };
  };
  const transact = (conditions: readonly CallCondition[], operations: readonly CallOperation[]): KeyRequest => ({
    kind: 'transact',
    conditions,
    operations,
    otherwise: [],
  });
  const draw = random.below(100);
  if (draw < 35) return { kind: 'get', path, stale: false };
  if (draw < 40) return { kind: 'list', prefix: world.prefix, stale: false };
  if (draw < 45) return { kind: 'get', path, stale: true };
  if (draw < 65) return transact([], [put(path)]);
  if (draw < 72) return transact([], [{ kind: 'delete', path }]);
  const known = seen.get(path);
  const unchanged: CallCondition = { path, of: 'modRevision', is: 'equal', number: known?.modRevision ?? 0 };
  if (draw < 92 || other === path) return transact([unchanged], [put(path)]);
  return transact([unchanged], [put(path), put(other)]);
}

/** Causes a fault of a node and ends it. Returns its description. */
async function injectFaults(cluster: RealCluster, fault: Fault, random: SeededRandomness): Promise<string> {
  const leader = await cluster.leader();
  const others = cluster.members.filter((member) => member !== leader);
  const victim = random.below(3) > 0 ? leader : (others[random.below(others.length)] ?? leader);
  const lastingMs = 500 + random.below(2_500);
  if (fault === 'kill') await killed(cluster, victim, lastingMs);
  else if (fault === 'pause') await paused(cluster, victim, lastingMs);
  else {
    victim.cut.cut();
    await sleep(lastingMs);
    victim.cut.heal();
  }
  return `${fault} ${victim === leader ? 'leader' : 'follower'} ${victim.id}`;
}

async function killed(cluster: RealCluster, victim: Member, lastingMs: number): Promise<void> {
  await cluster.kill(victim);
  await sleep(lastingMs);
  await cluster.start(victim);
}

async function paused(cluster: RealCluster, victim: Member, lastingMs: number): Promise<void> {
  const resume = cluster.pause(victim);
  await sleep(lastingMs);
  resume();
}
