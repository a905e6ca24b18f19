/** The worker of docs/guides/other-languages.md, with the unmodified share consumer of confluent-kafka. */
import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import { guideBlocks, guideCommands, guideText } from '../../support/guide-blocks.ts';
import { runToEnd } from '../../support/processes.ts';
import { findPython } from '../../support/requirements.ts';
import { expectExit, test } from '../../support/test.ts';
import { until } from '../../support/wait.ts';

const page = 'other-languages.md';
const topic = 'thumbnails';
const deadLetters = 'dlq.thumbnails';

/** Prints each delivery. The value of a job says how it ends. */
const handler = `
def handle(job):
    value, attempt = job.value().decode(), job.delivery_count()
    print(f"{value}#{attempt}", flush=True)
    if value == "stop":
        raise SystemExit(0)
    if value == "invalid":
        raise ValueError(value)
    if value == "failing" or (value == "flaky" and attempt == 1):
        raise OSError(value)
`;

class Worker {
  readonly deliveries: string[] = [];
  readonly ended: ReturnType<typeof runToEnd>;
  hasEnded = false;

  constructor(python: string, bootstrap: string) {
    const program = handler + guideBlocks(page, 'python').join('').replace('127.0.0.1:9092', bootstrap);
    const onLine = (line: string): void => void this.deliveries.push(line);
    this.ended = runToEnd([python, '-c', program], { onLine }).finally(() => {
      this.hasEnded = true;
    });
  }
}

test("Python's share consumer accepts, retries and rejects jobs, and follows their headers", async ({
  need,
  startNode,
}) => {
  const python = need(await findPython());
  const node = await startNode();
  await node.admin.createTopics([
    { name: deadLetters, partitions: 1, configs: { 'errors.deadletterqueue.group.enable': 'true' } },
  ]);
  const producer = new Producer({ bootstrapServers: node.bootstrap() });
  try {
    await producer.sendMany([
      { topic, value: 'tomorrow', headers: { 'ottla-deliver-at': String(Date.now() + 86_400_000) } },
      { topic, value: 'good' },
      { topic, value: 'invalid' },
      { topic, value: 'flaky' },
      { topic, value: 'failing', headers: { 'ottla-attempts': '1' } },
    ]);
    // The producer has created a plain topic, on which a new group would skip these jobs.
    for (const command of guideCommands(page)) await node.mustCli(...command);
    await node.mustCli('config', 'set', 'group', 'python-workers', `errors.deadletterqueue.topic.name=${deadLetters}`);

    const worker = new Worker(python, node.kafkaBootstrap());
    await until('the flaky job is retried', () => worker.hasEnded || worker.deliveries.includes('flaky#2'));
    await producer.send({ topic, value: 'stop' });

    expectExit(await worker.ended);
    expect(worker.deliveries.toSorted()).toEqual(['failing#1', 'flaky#1', 'flaky#2', 'good#1', 'invalid#1', 'stop#1']);
    await expect
      .poll(() => node.admin.listOffsets([{ topic: deadLetters, partition: 0 }], 'latest'))
      .toMatchObject([{ offset: 2 }]);
  } finally {
    await producer.close();
  }
});

test("the guide's remedy delivers the jobs that a worker has skipped on a plain topic", async ({ need, startNode }) => {
  const python = need(await findPython());
  const node = await startNode();
  const remedy = /If a worker started first.*?`npx ottla (.+?)`/s.exec(guideText(page))![1]!.split(' ');
  const producer = new Producer({ bootstrapServers: node.bootstrap() });
  const deliveriesOfWorker = async (): Promise<string[]> => {
    const worker = new Worker(python, node.kafkaBootstrap());
    // A worker that begins at the end also skips each "stop" from before its first fetch.
    await until('the worker has ended', async () => {
      await producer.send({ topic, value: 'stop' });
      return worker.hasEnded;
    });
    expectExit(await worker.ended);
    return worker.deliveries;
  };
  try {
    await producer.send({ topic, value: 'waiting' });
    expect(await deliveriesOfWorker()).toEqual(['stop#1']);

    for (const command of [...guideCommands(page), remedy]) await node.mustCli(...command);

    expect(await deliveriesOfWorker()).toEqual(['waiting#1', 'stop#1']);
  } finally {
    await producer.close();
  }
});
