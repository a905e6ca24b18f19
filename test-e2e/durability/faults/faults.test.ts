/** A real node meets faults of its start, its disk and its process. */
import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import { filesBelow, NodeDidNotStart } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { test } from '../../support/test.ts';
import { createTopic, readPartition } from '../../support/topics.ts';
import { sleep } from '../../support/wait.ts';
import { expectFailureCode, expectKept, expectRefusal, newTopic, startOrRefusal, writeUntilFailure } from './checks.ts';

const mebibyte = 1024 * 1024;
const valueBytes = 20_000;
const topicsTried = 40;

describe('a node refuses to start with a sentence, and keeps its records,', () => {
  const records = 500;

  async function aroundStoredRecords(
    node: SingleNode,
    startWithFault: (dataDir: string) => Promise<void>,
  ): Promise<void> {
    const target = await newTopic(node, 'kept');
    const { acknowledged } = await writeUntilFailure(target, 'kept', records);
    await node.stop();
    await startWithFault(node.dataDir);
    await node.start();
    await expectKept(target, 'kept', acknowledged);
  }

  test('if a port is in use', async ({ startNode, onTestFinished }) => {
    const other = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void other.close());
    await once(other, 'listening');
    const ports = { kafka: (other.address() as AddressInfo).port, grpc: 0, peer: 0, http: 0 };

    await aroundStoredRecords(await startNode(), (dataDir) =>
      expectRefusal({ dataDir, ports }, new RegExp(String(ports.kafka))),
    );
  });

  test('in the directory of another cluster', async ({ startNode }) => {
    await aroundStoredRecords(await startNode(), (dataDir) =>
      expectRefusal({ dataDir, flags: ['--cluster-id', 'AnotherClustersIdAAAAA'] }, /cluster/i),
    );
  });

  test('in the directory of another node', async ({ startNode }) => {
    await aroundStoredRecords(await startNode(), (dataDir) =>
      expectRefusal({ dataDir, flags: ['--node-id', '77'] }, /node/i),
    );
  });

  // FAULT-83.
  test('in the directory of a running process', async ({ startNode }) => {
    const first = await startNode();
    const target = await newTopic(first, 'kept');
    const before = await writeUntilFailure(target, 'before', records);

    await expectRefusal({ dataDir: first.dataDir }, /(lock|already|another process|in use)/i);

    const after = await writeUntilFailure(target, 'after', records);
    expect.soft(after.error, 'the first process no longer serves').toBeUndefined();
    await expectKept(target, 'before', before.acknowledged);
    await expectKept(target, 'after', after.acknowledged);
  });

  test('in a read-only directory', async ({ startNode, skip }) => {
    await aroundStoredRecords(await startNode(), async (dataDir) => {
      const bound = await runToEnd(['mount', '--bind', dataDir, dataDir]);
      skip(bound.code !== 0, `no right to mount (${bound.stderr.trim()})`);
      try {
        const remounted = await runToEnd(['mount', '-o', 'remount,ro,bind', dataDir]);
        skip(remounted.code !== 0, `no right to mount (${remounted.stderr.trim()})`);
        await expectRefusal({ dataDir }, /(read-only|readonly|EROFS|not writable|cannot write)/i);
      } finally {
        await runToEnd(['umount', dataDir]);
      }
    });
  });
});

test('a node reports all wrong settings at once', async ({ folder }) => {
  const options = { dataDir: folder, flags: ['--kafka-port', '70000', '--node-id', 'seven'] };

  await expectRefusal(options, /kafka[.-]port.*70000|70000.*kafka[.-]port/i);
  await expectRefusal(options, /node[.-]id.*seven|seven.*node[.-]id/i);
});

const withoutReserve = ['--set', 'log.min.free.bytes=1'];
const disks = {
  // FAULT-69, FAULT-175. Without a reserve, writes continue until the volume is full.
  'a full disk': withoutReserve,
  // The volume is too small for the default journal.
  'a full disk with a journal': [...withoutReserve, '--set', 'log.journal.bytes=1MiB'],
  // The node refuses writes before the volume is full.
  'a nearly full disk': [],
};

for (const [disk, flags] of Object.entries(disks))
  test(`${disk} loses no record, and writes continue when there is space`, async ({ folder, startNode, skip }) => {
    const mounted = await runToEnd(['mount', '-t', 'tmpfs', '-o', `size=${96 * mebibyte}`, 'tmpfs', folder]);
    skip(mounted.code !== 0, `no right to mount (${mounted.stderr.trim()})`);
    try {
      const dataDir = join(folder, 'data');
      mkdirSync(dataDir);
      await fillDisk(await startNode({ dataDir, flags }), join(folder, 'ballast'));
    } finally {
      await runToEnd(['umount', '-l', folder]);
    }
  });

// FAULT-63.
test('a damaged byte of a segment is never served, and the records return with the byte', async ({ startNode }) => {
  const node = await startNode();
  const target = await newTopic(node, 'damaged', { 'segment.bytes': String(mebibyte) });
  const soundTarget = await newTopic(node, 'sound');
  const damaged = await writeUntilFailure(target, 'damaged', 400, valueBytes);
  const sound = await writeUntilFailure(soundTarget, 'sound', 100);
  await node.stop();
  const [victim] = filesBelow(join(node.dataDir, 'logs'), '.log')
    .filter((file) => statSync(file).size > mebibyte / 2)
    .sort();
  if (victim === undefined) expect.fail('no closed segment was found under logs/');

  flipByte(victim);
  await startWithDamage(node.dataDir, sound.acknowledged);

  flipByte(victim);
  await node.start();
  await expectKept(target, 'damaged', damaged.acknowledged, 'after the byte was put back');
});

// FAULT-71.
test('a node recovers after it had no file descriptors left', async ({ startNode, skip }) => {
  const descriptorsLeft = 12;
  const recoverySecondsMax = 5;
  const node = await startNode();
  const pid = String(node.process.pid);
  const target = await newTopic(node, 'before');
  const before = await writeUntilFailure(target, 'before', 200);
  const open = (await runToEnd(['sh', '-c', `ls /proc/${pid}/fd | wc -l`])).stdout.trim();

  const limited = await runToEnd(['prlimit', '--pid', pid, `--nofile=${Number(open) + descriptorsLeft}:`]);
  skip(limited.code !== 0, `prlimit failed (${limited.stderr.trim()})`);
  const refused = await openMany(target.kafka);
  await runToEnd(['prlimit', '--pid', pid, '--nofile=1024:']);
  console.log(`    ${refused} of ${topicsTried} topics could not be written while descriptors were short`);

  let after = await writeUntilFailure(target, 'after', 200);
  for (let attempt = 0; after.acknowledged === 0 && attempt < recoverySecondsMax; attempt += 1) {
    await sleep(1_000);
    after = await writeUntilFailure(target, 'after', 200);
  }
  expect.soft(after.error, 'the limit is lifted, but writing fails').toBeUndefined();
  await expectKept(target, 'before', before.acknowledged);
  await expectKept(target, 'after', after.acknowledged);
});

test('a node works with its standard error on a full volume', async ({ startNode, skip }) => {
  skip(!existsSync('/dev/full'), 'there is no /dev/full');
  const standardError = openSync('/dev/full', 'w');
  const node = await startNode({ standardError });
  closeSync(standardError);
  const target = await newTopic(node, 'unheard');

  const written = await writeUntilFailure(target, 'written', 200);

  expect.soft(written.error).toBeUndefined();
  await expectKept(target, 'written', written.acknowledged);
  expect(await node.stop()).toBe(0);
});

// FAULT-85.
test('a node continues after its process was paused', async ({ startNode }) => {
  const node = await startNode();
  const target = await newTopic(node, 'paused');
  const before = await writeUntilFailure(target, 'before', 200);

  process.kill(node.process.pid, 'SIGSTOP');
  await sleep(4_000);
  process.kill(node.process.pid, 'SIGCONT');

  const after = await writeUntilFailure(target, 'after', 200);
  expect.soft(after.error, 'writing fails after the pause').toBeUndefined();
  await expectKept(target, 'before', before.acknowledged);
  await expectKept(target, 'after', after.acknowledged);
});

async function fillDisk(node: SingleNode, ballast: string): Promise<void> {
  const target = await newTopic(node, 'full', { 'segment.bytes': String(4 * mebibyte) });
  writeFileSync(ballast, Buffer.alloc(48 * mebibyte));
  const filled = await writeUntilFailure(target, 'full', 20_000, valueBytes);
  expect.soft(filled.error, 'the disk never became full').toBeDefined();
  console.log(`    the client got: ${String(filled.error).slice(0, 200)}`);
  await expectKept(target, 'full', filled.acknowledged, 'while the disk is full');
  rmSync(ballast);
  let after = await writeUntilFailure(target, 'after', 100, valueBytes);
  if (after.error !== undefined) {
    await sleep(3_000);
    after = await writeUntilFailure(target, 'after', 100, valueBytes);
  }
  expect.soft(after.error, 'space came back, but writing still fails').toBeUndefined();
  await node.kill();
  await node.start();
  await expectKept(target, 'full', filled.acknowledged);
  await expectKept(target, 'after', after.acknowledged);
  await node.stop();
}

/** Either the node refuses to start, or it serves all other records and the reader gets an error. */
async function startWithDamage(dataDir: string, soundRecords: number): Promise<void> {
  const node = await startOrRefusal({ dataDir });
  if (node instanceof NodeDidNotStart) {
    console.log(`    said: ${node.output.trim().split('\n').at(-1) ?? ''}`);
    expectFailureCode(node.code);
    return;
  }
  try {
    const kafka = `127.0.0.1:${node.ports.kafka}`;
    await expectKept({ kafka, topic: 'sound' }, 'sound', soundRecords, 'beside the damage');
    const values: string[] = [];
    const error = await readPartition(kafka, { topic: 'damaged', partition: 0 }, ({ value }) =>
      values.push(value?.toString('latin1') ?? ''),
    ).then(() => undefined, String);
    console.log(`    the client got: ${String(error).slice(0, 200)}`);
    expect.soft(error, 'a reader passed over the damage without an error').toBeDefined();
    expect
      .soft(values.filter((value) => !/^damaged-\d+:x*$/.test(value)).length, 'damaged values that were served')
      .toBe(0);
  } finally {
    await node.stop();
  }
}

/** Damages a byte in the middle of a value. A second call restores it. */
function flipByte(file: string): void {
  const at = Math.floor(statSync(file).size / 3);
  const handle = openSync(file, 'r+');
  const byte = Buffer.alloc(1);
  readSync(handle, byte, 0, 1, at);
  byte.writeUInt8(byte.readUInt8(0) ^ 0x5a);
  writeSync(handle, byte, 0, 1, at);
  closeSync(handle);
}

/** Each new topic needs its own files. Returns the number of topics without any. */
async function openMany(kafka: string): Promise<number> {
  let refused = 0;
  for (let number = 0; number < topicsTried; number += 1) {
    const topic = `many-${number}`;
    try {
      await createTopic(kafka, topic, 1);
      if ((await writeUntilFailure({ kafka, topic }, 'many', 1)).error !== undefined) refused += 1;
    } catch {
      refused += 1; // the client could not connect, or the topic could not be created
    }
    if (refused >= 3) break;
  }
  return refused;
}
