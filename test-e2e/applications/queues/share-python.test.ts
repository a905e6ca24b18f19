/** The worker of docs/guides/other-languages.md, with the unmodified share consumer of confluent-kafka. */
import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import { guideBlocks, guideCommands } from '../../support/guide-blocks.ts';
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
    const deliveries: string[] = [];
    const worker = { hasEnded: false };
    const program = handler + guideBlocks(page, 'python').join('').replace('127.0.0.1:9092', node.kafkaBootstrap());

    const running = runToEnd([python, '-c', program], { onLine: (line) => void deliveries.push(line) }).finally(() => {
      worker.hasEnded = true;
    });
    await until('the flaky job is retried', () => worker.hasEnded || deliveries.includes('flaky#2'));
    await producer.send({ topic, value: 'stop' });

    expectExit(await running);
    expect(deliveries.sort()).toEqual(['failing#1', 'flaky#1', 'flaky#2', 'good#1', 'invalid#1', 'stop#1']);
    await expect
      .poll(() => node.admin.listOffsets([{ topic: deadLetters, partition: 0 }], 'latest'))
      .toMatchObject([{ offset: 2 }]);
  } finally {
    await producer.close();
  }
});
