/** Operations that delete or reconfigure one topic. */
import { writeFileSync } from 'node:fs';
import type { Trial } from '../trial.ts';
import { type Operation, until, withFile } from './operation.ts';

export const topicOperations: readonly Operation[] = [
  {
    name: 'create again',
    description: 'Run `topic delete`, then create the topic again with its original settings.',
    target: 'topic',
    run: async (trial, { topic, begin }) => {
      await begin();
      await trial.attemptCaughtUp(`topic delete ${topic}`);
      trial.ledger.returnTo([], 'removed');
      const [create] = trial.application.setUp;
      if (create !== undefined) await trial.ottla(`${create} --if-not-exists`);
    },
  },
  {
    name: 'delete helper topic',
    description:
      "Run `topic delete` on a dead-letter topic, the journal of a queue, a changelog topic, the topic with a source connector's offsets, or `ottla-outbox`.",
    target: 'helperTopic',
    run: async (trial, { topic, begin }) => {
      await begin();
      trial.remedies = {
        'owned topic': ([refusal]) => {
          trial.giveUpHelperTopic(refusal);
          return trial.ottla(`topic delete ${topic} --force`);
        },
      };
      if (await trial.attempt(`topic delete ${topic}`)) trial.giveUpHelperTopic();
    },
  },
  {
    name: 'more partitions',
    description: 'Add a partition with `topic alter --partitions`.',
    target: 'topic',
    run: async (trial, { topic, begin }) => {
      await begin();
      await trial.attempt(`topic alter ${topic} --partitions ${(await partitionsOf(trial, topic)) + 1}`);
    },
  },
  {
    name: 'delete records',
    description: "Delete all of the topic's records with DeleteRecords, including unread ones.",
    target: 'topic',
    run: async (trial, { topic, begin }) => {
      await begin();
      const partitions = await partitionsOf(trial, topic);
      for (let partition = 0; partition < partitions; partition += 1)
        await trial.withAdmin((admin) => admin.deleteRecords({ topic, partition }, -1));
      trial.ledger.trim();
    },
  },
  {
    name: 'compaction',
    description: 'Set `cleanup.policy=compact` on the topic, and revert it once compaction has removed records.',
    target: 'topic',
    run: async (trial, { topic, begin }) => {
      await trial.work();
      await begin();
      const keyed = async (): Promise<number> => (await trial.read(topic)).filter(({ key }) => key !== '').length;
      const before = await keyed();
      if (
        !(await trial.attemptCaughtUp(
          `topic alter ${topic} --config cleanup.policy=compact --config max.compaction.lag.ms=10s`,
        ))
      )
        return;
      await until(trial, 'the cleaner has removed records', async () => (await keyed()) < before);
      trial.ledger.trim();
      await trial.ottla(`topic alter ${topic} --delete-config cleanup.policy --delete-config max.compaction.lag.ms`);
    },
  },
  {
    name: 'tiering',
    description: 'Set `remote.storage.enable` on the topic, and wait until its local files are removed.',
    target: 'topic',
    run: async (trial, { topic, begin }) => {
      await begin();
      const { events } = trial.site;
      events.length = 0;
      if (
        !(await trial.attempt(
          `topic alter ${topic} --config remote.storage.enable=true --config local.retention.ms=1s --config segment.ms=10s`,
        ))
      )
        return;
      await until(trial, 'local files are removed', () => events.some((line) => line.includes('reason=localAge')));
    },
  },
  {
    name: 'apply',
    description:
      "Run `apply --prune '*' --delete-topics` with a file that lists only the topics that the user created. The file also adds a partition and a config to the first topic.",
    target: 'topic',
    run: async (trial, { topic, begin }) => {
      await begin();
      const partitions = (await partitionsOf(trial, topic)) + 1;
      const others = Object.fromEntries(trial.application.setUp.map((line) => [line.split(' ')[2]!, {}]));
      const topics = { ...others, [topic]: { partitions, configs: { 'max.message.bytes': '2MB' } } };
      await withFile(async (path) => {
        writeFileSync(path, JSON.stringify({ topics }));
        await trial.attempt(`apply ${path} --prune * --delete-topics`);
      });
    },
  },
];

async function partitionsOf(trial: Trial, topic: string): Promise<number> {
  const [description] = await trial.withAdmin((admin) => admin.describeTopics([topic]));
  return description!.partitions.length;
}
