/** Workers on a node in memory: the REST API, warnings, takeover and fencing. */
import { Admin } from '@ottla/admin';
import { RetriableError, type SinkRecord, type SourceContext } from '@ottla/connect';
import { type ConnectOptions, checkConnector, runConnectors, startWorker, type Worker } from '@ottla/connect-worker';
import { Consumer } from '@ottla/consumer';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';

const patience = { timeout: 30_000, interval: 20 };
/** The number up to which the source may count, by topic. */
const limits = new Map<string, number>();

const plugins: ConnectOptions['plugins'] = [
  {
    kind: 'source',
    name: 'counter',
    doc: 'Counts up to a limit.',
    settings: {
      topic: { type: 'string', required: true, doc: 'Where to write.' },
      pin: { type: 'password', doc: 'A secret.' },
    },
    start(config, context) {
      const { topic, pin } = config as { topic: string; pin?: string };
      let next = Number(context.position({ counter: 1 })?.['next'] ?? 0);
      const retract = context.warn?.(`Nothing is counted with ${pin ?? 'no pin'}.`);
      return {
        poll: async () => {
          if (next >= (limits.get(topic) ?? 0)) return { records: [] };
          retract?.();
          return { records: [{ topic, value: next++ }], positions: [{ partition: { counter: 1 }, offset: { next } }] };
        },
      };
    },
  },
];

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.stop());

const secretKey = 'the key of the workers in these tests';
const optionsOf = (group: string) => ({
  client: { bootstrapServers: cluster.grpcBootstrap },
  group,
  plugins,
  port: 0,
  secretKey,
});

async function rest({ url }: Worker, method: string, path: string, body?: object) {
  const response = await fetch(url + path, {
    method,
    headers: { 'content-type': 'application/json' },
    body: body ? JSON.stringify(body) : null,
  });
  const text = await response.text();
  return { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
}

const taskOf = async (worker: Worker, name: string) =>
  (await rest(worker, 'GET', `/connectors/${name}/status`)).body.tasks[0];

/** Lets the source count on, and expects each number once. */
async function expectCount(topic: string, count: number): Promise<void> {
  limits.set(topic, count);
  const consumer = new Consumer({
    bootstrapServers: cluster.grpcBootstrap,
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
  });
  const numbers: number[] = [];
  try {
    consumer.assign([{ topic, partition: 0 }]);
    await vi.waitFor(async () => {
      for (const { value } of await consumer.poll(50)) numbers.push(Number(Buffer.from(value ?? []).toString()));
      expect(numbers).toContain(count - 1);
    }, patience);
  } finally {
    await consumer.close();
  }
  expect(numbers).toEqual(Array.from({ length: count }, (_, index) => index));
}

const configOf = (topic: string) => ({ 'connector.class': 'counter', topic, 'topic.creation.default.partitions': '1' });

test('the REST API creates, shows, stops and deletes a connector, and its status has warnings without secrets', async () => {
  const worker = await startWorker(optionsOf('rest'));
  try {
    const config = { ...configOf('rest'), pin: 'marker-of-pin' };
    expect((await rest(worker, 'PUT', '/connectors/a/config', { ...config, topci: 'x' })).body.message).toMatch(
      /Did you mean topic/,
    );
    expect((await rest(worker, 'POST', '/connectors', { name: 'a', config })).status).toBe(201);
    expect((await rest(worker, 'POST', '/connectors', { name: 'a', config })).status).toBe(409);
    await expect
      .poll(() => taskOf(worker, 'a'), patience)
      .toMatchObject({ state: 'RUNNING', warnings: ['Nothing is counted with ********.'] });

    await expectCount('rest', 3);
    await expect.poll(async () => (await taskOf(worker, 'a')).warnings, patience).toBeUndefined();
    await rest(worker, 'PUT', '/connectors/a/stop');
    expect((await rest(worker, 'GET', '/connectors/a/offsets')).body.offsets).toEqual([
      { partition: { counter: 1 }, offset: { next: 3 } },
    ]);
    expect((await rest(worker, 'DELETE', '/connectors/a')).status).toBe(204);
    expect((await rest(worker, 'GET', '/connectors/a')).status).toBe(404);
  } finally {
    await worker.close();
  }
}, 60_000);

test('a sink that has changed its records and failed gets them again as they are stored', async () => {
  const producer = new Producer({ bootstrapServers: cluster.grpcBootstrap });
  await producer.send({ topic: 'euros', key: Uint8Array.of(1), value: '{"amount":5}' });
  await producer.close();
  const seen: string[] = [];
  const put = (records: readonly SinkRecord[]): void => {
    for (const { key, value } of records) {
      seen.push(JSON.stringify([[...(key as Uint8Array)], value]));
      (key as Uint8Array).fill(9);
      (value as { amount: number }).amount *= 100;
    }
    if (seen.length === 1) throw new RetriableError('the database is busy');
  };
  const sink = { kind: 'sink', name: 'cents', doc: 'Stores cents.', settings: {}, start: () => ({ put }) } as const;
  const worker = await startWorker({ ...optionsOf('cents'), plugins: [sink] });
  try {
    const config = {
      'connector.class': 'cents',
      topics: 'euros',
      'key.converter': 'bytes',
      'value.converter': 'json',
      'value.converter.schemas.enable': 'false',
    };
    expect((await rest(worker, 'PUT', '/connectors/a/config', config)).body).toHaveProperty('name');

    await expect.poll(() => seen, patience).toHaveLength(2);
  } finally {
    await worker.close();
  }

  expect(seen).toEqual(['[[1],{"amount":5}]', '[[1],{"amount":5}]']);
}, 60_000);

test('another worker takes a task over at its position', async () => {
  const first = await startWorker(optionsOf('takeover'));
  await rest(first, 'PUT', '/connectors/a/config', configOf('takeover'));
  await expectCount('takeover', 3);
  const second = await startWorker(optionsOf('takeover'));
  try {
    await first.close();

    await expectCount('takeover', 6);
    await expect
      .poll(() => taskOf(second, 'a'), patience)
      .toMatchObject({ state: 'RUNNING', worker_id: new URL(second.url).host });
  } finally {
    await second.close();
  }
}, 60_000);

test('a second run of a source fences the first, which can commit nothing more', async () => {
  const stopping = new AbortController();
  const run = (topic: string): Promise<void> =>
    runConnectors([{ name: 'a', ...configOf(topic) }], { ...optionsOf('fencing'), signal: stopping.signal });
  const first = run('fenced').catch(String);
  await expectCount('fenced', 2);
  const second = run('successor');
  try {
    await vi.waitFor(async () => {
      limits.set('fenced', (limits.get('fenced') ?? 0) + 1);
      expect(await Promise.race([first, Promise.resolve('running')])).toMatch(/another producer has taken/);
    }, patience);
  } finally {
    stopping.abort();
    await second;
  }
}, 60_000);

test('check names a registry that cannot be used, and the advised address mends it', async () => {
  const findingsWith = (more: object): Promise<unknown> =>
    checkConnector({ name: 'a', ...configOf('checked'), 'value.converter': 'avro', ...more }, optionsOf('check'));
  const url = `http://127.0.0.1:${cluster.nodes[0]?.ports.http}`;

  expect(await findingsWith({ 'value.converter.schema.registry.url': `${url}/wrong` })).toContainEqual({
    level: 'error',
    message: expect.stringMatching(/cannot be used.*Check schema\.registry\.url/),
  });
  expect(await findingsWith({ 'value.converter.schema.registry.url': url })).toContainEqual({
    level: 'ok',
    message: 'The schema registry responds.',
  });
}, 60_000);

test.each([
  ['compact', true],
  ['delete', false],
])(
  'a source learns whether the topic behind its transforms is compacted: %s',
  async (policy, expected) => {
    const topic = `large-${policy}`;
    const responses: unknown[] = [];
    const start = (_config: unknown, context: SourceContext) => ({
      poll: async () => {
        responses.push(await context.mayBeCompacted?.(topic));
        return { records: [{ topic, key: 'a', value: {} }], done: responses.length === 2 };
      },
    });
    const config = {
      name: topic,
      'connector.class': 'updates',
      'topic.creation.default.cleanup.policy': policy,
      transforms: 'route',
      'transforms.route.type': 'regex-router',
      'transforms.route.regex': '(.*)',
      'transforms.route.replacement': 'routed-$1',
    };

    await runConnectors([config], {
      ...optionsOf('large'),
      plugins: [{ kind: 'source', name: 'updates', doc: 'Writes two updates.', settings: {}, start }],
      signal: new AbortController().signal,
    });

    // The topic does not exist before its first record.
    expect(responses).toEqual([true, expected]);
  },
  60_000,
);

/** Runs a sink on a topic with a good, an unreadable and a good record, until `check` passes. It gets a consumer in the sink's group. */
async function runSinkUntil(
  topic: string,
  config: object,
  task: object,
  check: (consumer: Consumer) => Promise<void>,
): Promise<void> {
  const options = optionsOf('sinks');
  const producer = new Producer(options.client);
  await producer.sendMany(['1', '{', '2'].map((value) => ({ topic, partition: 0, value })));
  await producer.close();
  const consumer = new Consumer({ ...options.client, groupId: topic, enableAutoCommit: false });
  const stop = new AbortController();
  const start = () => ({ put: async () => undefined, ...task });
  const running = runConnectors(
    [{ name: topic, 'connector.class': 'drain', topics: topic, 'consumer.override.group.id': topic, ...config }],
    {
      ...options,
      plugins: [{ kind: 'sink', name: 'drain', doc: 'Stores nothing.', settings: {}, start }],
      signal: stop.signal,
    },
  );
  try {
    await Promise.race([running, vi.waitFor(() => check(consumer), patience)]);
  } finally {
    stop.abort();
    await Promise.all([running, consumer.close()]);
  }
}

test('an unreadable record has one dead letter, although its topic is postponed and read again', async () => {
  const topicPartition = { topic: 'postponed', partition: 0 };
  const config = {
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'letters',
    'offset.flush.interval.ms': '100',
  };
  let received = 0;
  const postponed = [{ ...topicPartition, offset: 0 }];
  const task = {
    put: async (records: readonly unknown[]) => {
      received += records.length;
    },
    takePostponed: () => (received < 2 ? [] : postponed.splice(0)),
  };
  let letters: number | undefined;

  await runSinkUntil(topicPartition.topic, config, task, async (consumer) => {
    expect(received).toBe(4);
    letters = (await consumer.endOffsets([{ topic: 'letters', partition: 0 }]))[0]?.offset;
  });

  expect(letters).toBe(1);
}, 60_000);

test('a sink that begins at the end of the log commits that start before its first flush', async () => {
  const config = { 'consumer.override.auto.offset.reset': 'latest', 'offset.flush.interval.ms': '600000' };

  await runSinkUntil('tail', config, {}, async (consumer) => {
    expect(await consumer.committed([{ topic: 'tail', partition: 0 }])).toMatchObject([{ offset: 3 }]);
  });
}, 60_000);

test.each([
  ['kept', true, {}, '-1'],
  ['limited', true, { 'topic.creation.default.retention.ms': '1000000' }, '1000000'],
  ['events', false, {}, '604800000'],
])(
  'the topic of a table does not expire unless the config chooses that: %s',
  async (topic, publishesTables, config, retentionMs) => {
    const start = () => ({ poll: async () => ({ records: [{ topic, key: 'a', value: {} }], done: true }) });
    const options = optionsOf('tables');

    await runConnectors([{ name: topic, 'connector.class': 'rows', ...config }], {
      ...options,
      plugins: [{ kind: 'source', name: 'rows', doc: 'Writes a row.', settings: {}, publishesTables, start }],
      signal: new AbortController().signal,
    });

    const admin = new Admin(options.client);
    const [found] = await admin.describeConfigs({ type: 'topic', name: topic }, ['retention.ms']);
    await admin.close();
    expect(found?.value).toBe(retentionMs);
  },
  60_000,
);
