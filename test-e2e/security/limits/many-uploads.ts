/** FAULT-911: 1,000 busy producers, each with a connection of its own, stay within the node's memory budget. */

import { once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import { logService, type ProducePartitionResult } from '@ottla/rpc';
import { expect } from 'vitest';
import type { RunningNode } from '../../support/node-process.ts';
import { peakBytesOf, residentBytesOf } from '../../support/process-stat.ts';
import { createTopics, RawClient } from '../../support/raw-client.ts';
import { batchOf } from '../hostile/batches.ts';

const uploads = 1_000;
/** They fit into the window of an ordinary call. */
const requestsEach = 2;
/** A single log would refuse writes when 64 MiB wait for its disk. */
const topics = Array.from({ length: 8 }, (_, index) => `uploaded-${index}`);
/** The default of `memory.max.bytes`. */
const budgetBytes = 512 * 2 ** 20;

/** All calls send the same buffer. As many producers of the SDK would need gigabytes in this process. */
export async function manyUploads(node: RunningNode): Promise<void> {
  const admin = await RawClient.open(node.ports.kafka);
  await createTopics(admin, topics);
  admin.socket.destroy();
  const frames = topics.map(frameFor);
  const sessions: ClientHttp2Session[] = [];
  while (sessions.length < uploads) {
    const session = connect(`http://127.0.0.1:${node.ports.grpc}`);
    await once(session, 'remoteSettings');
    sessions.push(session);
  }
  const beforeBytes = residentBytesOf(node.pid);

  const results = await Promise.all(sessions.map((session, index) => upload(session, frames[index % frames.length]!)));

  const grownBytes = peakBytesOf(node.pid) - beforeBytes;
  console.log(`${uploads} uploads: the node has grown by ${(grownBytes / 2 ** 20).toFixed(0)} MiB`);
  expect(results.flat().filter(({ error }) => error === undefined)).toHaveLength(uploads * requestsEach);
  expect(grownBytes, "the growth of the node's memory").toBeLessThan(budgetBytes);
}

function frameFor(topic: string): Buffer {
  const partitions = [{ topic, topicId: '', partition: 0, batches: batchOf(1_000_000) }];
  const request = logService.produce.request.encode({ correlationId: 1, acks: -1, timeoutMs: 120_000, partitions });
  const frame = Buffer.concat([Buffer.alloc(5), request]);
  frame.writeUInt32BE(request.length, 1);
  return frame;
}

async function upload(session: ClientHttp2Session, frame: Buffer): Promise<ProducePartitionResult[]> {
  const grpc = { ':method': 'POST', ':path': logService.produce.path, 'content-type': 'application/grpc' };
  const call = session.request({ ...grpc, 'ottla-upload': '1' });
  for (let count = 0; count < requestsEach; count += 1) await new Promise((written) => call.write(frame, written));
  const responses = Buffer.concat(await Array.fromAsync<Buffer>(call.end()));
  session.close();
  const results: ProducePartitionResult[] = [];
  for (let at = 0; at < responses.length;) {
    const end = at + 5 + responses.readUInt32BE(at + 1);
    results.push(...logService.produce.response.decode(responses.subarray(at + 5, end)).partitions);
    at = end;
  }
  return results;
}
