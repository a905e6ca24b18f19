/** Creates and checks the topic in which a queue with steps has its journals. */
import type { Admin } from '@ottla/admin';
import { journalTopicOf } from '@ottla/base';
import { InvalidStateError, unlessTopicMissing } from '@ottla/client-core';
import { stepsConfig } from './group-configs.ts';

/** With another value, a job could lose stored steps, and repeat them. */
const neededConfigs: Readonly<Record<string, string>> = {
  'key.index.enable': 'true',
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
};

/** The configs of a new journal topic. Only whole segments leave the disk, so these are short. */
export const journalTopicConfigs: Readonly<Record<string, string>> = {
  ...neededConfigs,
  'segment.ms': '86400000',
  'max.message.bytes': String(2 * 1024 * 1024),
};

/** The topic of the queue must exist. A rejection with `TOPIC_ALREADY_EXISTS` means that another process was faster. */
export async function ensureJournalTopic(admin: Admin, queue: string): Promise<void> {
  const name = journalTopicOf(queue);
  const configs = await admin.describeConfigs({ type: 'topic', name }).catch(unlessTopicMissing);
  if (configs === undefined) {
    const partitions = (await offsetsOf(admin, queue, 'latest')).length;
    await admin.createTopics([{ name, partitions, configs: journalTopicConfigs }]);
    return;
  }
  await refuseForeignRecords(admin, queue);
  const wrong = configs.filter(({ name: config, value }) => (neededConfigs[config] ?? value) !== value);
  if (wrong.length === 0) return;
  const remedy = wrong.map(({ name: config }) => `${config}=${neededConfigs[config]}`).join(' ');
  throw new InvalidStateError(
    `topic ${name} could lose the steps of unfinished jobs; run "ottla config set topic ${name} ${remedy}". Workers delete the steps of old jobs themselves`,
  );
}

/** Workers delete records from the journal, so they must not adopt the topic of another application. */
async function refuseForeignRecords(admin: Admin, queue: string): Promise<void> {
  const name = journalTopicOf(queue);
  // The offsets are read first: the option is stored before a job can write.
  if ((await offsetsOf(admin, name, 'latest')).every((offset) => offset === 0)) return;
  const configs = await admin.describeConfigs({ type: 'group', name: queue });
  if (configs.some(({ name: config, value }) => config === stepsConfig && value === 'true')) return;
  throw new InvalidStateError(
    `queue ${queue} cannot have steps, because it needs topic ${name}, which already has records. Choose another name for the queue. If the topic is its journal from before, run "ottla config set group ${queue} ${stepsConfig}=true"`,
  );
}

/** By partition. */
export async function offsetsOf(admin: Admin, topic: string, at: 'earliest' | 'latest'): Promise<number[]> {
  const [described] = await admin.describeTopics([topic], { sizes: false });
  const partitions = (described?.partitions ?? []).map((_, partition) => ({ topic, partition }));
  return (await admin.listOffsets(partitions, at)).map(({ offset }) => offset);
}
