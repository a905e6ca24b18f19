/** Traces that begin outside of the SDKs: in a request to the REST API, and in KafkaJS. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import * as openTelemetry from '@opentelemetry/api';
import { Admin } from '@ottla/admin';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { jsonTopic, Streams, Topology } from '@ottla/streams';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { inSpan, mark, named, pathsTo, recordSpans, spans } from './recorded-spans.ts';

const ids = `${'ab'.repeat(16)}-${'cd'.repeat(8)}`;
const traceparent = `00-${ids}-01`;

let node: Node;
let topicCount = 0;
const client = () => ({ bootstrapServers: node.grpcBootstrap, openTelemetry });
const recordsOf = (topic: string): string => `http://127.0.0.1:${node.ports.http}/api/v1/topics/${topic}/records`;

async function post(topic: string, body: unknown, headers: Record<string, string>): Promise<Response> {
  const all = { 'content-type': 'application/json', ...headers };
  const response = await fetch(recordsOf(topic), { method: 'POST', headers: all, body: JSON.stringify(body) });
  expect(response.status, await response.text()).toBe(200);
  return response;
}

/** The headers of the first records that a request has written, and those that it has omitted. */
async function written(body: unknown, headers: Record<string, string>): Promise<[string[][], string | null]> {
  const topic = `written-${++topicCount}`;
  const response = await post(topic, body, headers);
  const { records } = (await (await fetch(`${recordsOf(topic)}?limit=3`)).json()) as {
    records: { headers: { key: string; value: string }[] }[];
  };
  const stored = records.map((record) => record.headers.map(({ key, value }) => `${key}=${value}`));
  return [stored, response.headers.get('ottla-trace-omitted')];
}

recordSpans();

beforeAll(async () => {
  const settings = {
    'http.trace.propagation.enable': true,
    'group.initial.rebalance.delay.ms': 0,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
  };
  node = await startNode({ memory: true, settings });
  const admin = new Admin(client());
  await admin.createTopics(['orders', 'parcels', 'questions', 'answers'].map((name) => ({ name, partitions: 3 })));
  await admin.close();
});

afterAll(() => node.stop());

test("one trace runs from an HTTP request through a topic and a stream to a queue's handler", async () => {
  const topology = new Topology();
  topology.stream(jsonTopic<{ id: number }>('orders')).to('parcels');
  await using streams = new Streams(topology, { ...client(), applicationId: 'shipping' });
  await using parcels = new Queue<{ id: number }>('parcels', client());
  await streams.start();
  parcels.work(({ data }) => mark(`pack ${data.id}`));

  for (const id of [1, 2, 3])
    await inSpan(`request ${id}`, () => {
      const headers = {};
      openTelemetry.propagation.inject(openTelemetry.context.active(), headers);
      return post('orders', { key: `order ${id}`, value: { id } }, headers);
    });

  for (const id of [1, 2, 3])
    await expect
      .poll(() => pathsTo(`pack ${id}`))
      .toEqual([`request ${id} > process orders > send parcels > process parcels > pack ${id}`]);
  expect(new Set(spans.map((span) => span.spanContext().traceId)).size).toBe(3);
});

test('a trace of instrumented KafkaJS continues in a consumer, and returns to KafkaJS', async () => {
  await using producer = new Producer(client());
  await using consumer = new Consumer({ ...client(), groupId: 'answering', autoOffsetReset: 'earliest' });
  consumer.subscribe(['questions']);
  void consumer.run({ eachRecord: () => producer.send({ topic: 'answers', value: 'because' }).then(() => undefined) });

  const program = fileURLToPath(new URL('traced-kafkajs.cjs', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program, node.kafkaBootstrap]);

  const [question, response] = JSON.parse(stdout);
  const { traceId, spanId } = named('send answers')[0]!.spanContext();
  expect(question).toMatchObject({ name: 'send questions', traceId, system: 'kafka' });
  expect(pathsTo('send answers')).toEqual([`${question.spanId} > process questions > send answers`]);
  expect(response).toMatchObject({ name: 'process answers', traceId, parentId: spanId });
});

test('the records of a request get its context, and keep their own headers', async () => {
  const records = [{ source: 'web' }, { TraceParent: 'own' }, { baggage: 'own=1' }].map((headers) => ({
    value: 1,
    headers,
  }));

  const [stored, omitted] = await written(records, { traceparent, tracestate: 'a=1', baggage: 'b=2' });

  // Records without a key stay in order, because the topic has one partition.
  expect(stored).toEqual([
    ['source=web', `traceparent=${traceparent}`, 'tracestate=a=1', 'baggage=b=2'],
    ['TraceParent=own'],
    ['baggage=own=1', `traceparent=${traceparent}`, 'tracestate=a=1'],
  ]);
  expect(omitted).toBeNull();
});

test.each([`00-${ids}-00`, `cc-${ids}-01`, `cc-${ids}-01-later-fields`])('%s is passed on', async (valid) => {
  expect(await written({ value: 1 }, { traceparent: valid })).toEqual([[[`traceparent=${valid}`]], null]);
});

test.each([
  `${traceparent}, ${traceparent}`,
  `cc-${ids}-01-more, ${traceparent}`,
  `${traceparent}-more`,
  `ff-${ids}-01`,
  `00-${ids}-1`,
  traceparent.toUpperCase(),
  traceparent.replaceAll('ab', '00'),
  traceparent.replaceAll('cd', '00'),
])('%s is left out and named', async (invalid) => {
  const headers = { traceparent: invalid, tracestate: 'a=1' };

  expect(await written({ value: 1 }, headers)).toEqual([[[]], 'traceparent, tracestate']);
});

test('baggage that would multiply the size of a request is left out and named', async () => {
  const records = Array.from({ length: 600 }, () => ({ value: 1 }));

  const [stored, omitted] = await written(records, { traceparent, baggage: `a=${'b'.repeat(8_000)}` });

  expect([stored[0], omitted]).toEqual([[`traceparent=${traceparent}`], 'baggage']);
});
