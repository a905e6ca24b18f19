/**
 * Metadata from before the last appends to the partitions' logs: the logs are copied next to the restored metadata, and
 * accept new records.
 */
import { execFile } from 'node:child_process';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Admin } from '@ottla/admin';
import { restoreSnapshot, startNode } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { expect, it, onTestFinished } from 'vitest';
import { main } from './typed.ts';

const withinMs = 240_000;

it(
  'a log that is newer than the restored metadata keeps its records and accepts new ones',
  async () => {
    const root = await mkdtemp(join(tmpdir(), 'ottla-'));
    onTestFinished(() => rm(root, { recursive: true, force: true }));
    const first = join(root, 'first');
    const second = join(root, 'second');
    const file = join(root, 'saved');
    const write = async (bootstrapServers: string, value: string): Promise<number> => {
      const producer = new Producer({ bootstrapServers, deliveryTimeoutMs: 10_000, requestTimeoutMs: 5_000 });
      const { offset } = await producer.send({ topic: 'orders', value: Buffer.from(value) });
      await producer.close();
      return offset;
    };
    let node = await startNode({ dataDir: first });
    const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
    await admin.createTopics([{ name: 'orders', partitions: 1 }]);
    await admin.close();
    const save = [main, 'snapshot', 'save', file];
    await promisify(execFile)(process.execPath, [...save, '--bootstrap-server', node.grpcBootstrap]);
    for (const value of ['a', 'b']) {
      await node.stop();
      node = await startNode({ dataDir: first });
      await write(node.grpcBootstrap, value);
    }
    await node.stop();
    await restoreSnapshot({ file, dataDir: second, nodeId: 1 });
    await cp(join(first, 'logs'), join(second, 'logs'), { recursive: true });

    node = await startNode({ dataDir: second });
    const offset = await write(node.grpcBootstrap, 'c');
    await node.stop();

    expect(offset).toBe(2);
  },
  withinMs,
);
