/** Makes an application start from the beginning. */
import { Admin } from '@ottla/admin';
import { counted } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  type ClientOptions,
  checkCallOptions,
  clientOptionNames,
  type Duration,
  InvalidOptionError,
  noneIfGroupMissing,
  platformOf,
  textArgument,
} from '@ottla/client-core';
import { StreamsError } from './errors.ts';
import { manifestTopicOf, readManifest } from './runtime/manifest.ts';

export interface ApplicationReset {
  readonly applicationId: string;
  /** The internal topics that are deleted. */
  readonly topics: readonly string[];
  /** The input topics that are read from their beginning again. */
  readonly inputs: readonly string[];
  /**
   * The input topics whose first records have been deleted, for example by retention. The new results will not include
   * those records.
   */
  readonly cutInputs: readonly { readonly topic: string; readonly deletedOffsets: number }[];
}

/**
 * Deletes the internal topics and the committed offsets of an application whose instances have stopped. Input and output topics stay.
 * Instances discard their state directories at the next start. With `preview`, nothing is changed. The signal
 * has no effect after the first deletion.
 */
export async function resetApplication(
  applicationId: string,
  { preview = false, signal, ...client }: ClientOptions<Duration> & AbortOptions & { readonly preview?: boolean } = {},
): Promise<ApplicationReset> {
  const manifestTopic = manifestTopicOf(textArgument('applicationId', applicationId));
  checkCallOptions(platformOf(client).logger, client, {
    ...clientOptionNames,
    event: 'streams.option.unknown',
    of: 'resetApplication',
  });
  const admin = new Admin(client);
  try {
    const existing = new Set((await admin.listTopics({ signal })).map(({ name }) => name));
    if (!existing.has(manifestTopic))
      throw new InvalidOptionError(
        `there is no stream application ${applicationId}: topic ${manifestTopic} does not exist`,
      );
    const topics = Object.keys((await abortable(signal, () => readManifest(client, applicationId))).topics).filter(
      (name) => existing.has(name),
    );
    const [group] = await admin.describeGroups([applicationId], { lag: false, signal }).catch(noneIfGroupMissing);
    if (!preview && group !== undefined && group.members.length > 0)
      throw new StreamsError(
        'stateInUse',
        `application ${applicationId} has ${counted(group.members.length, 'running instance')}; stop all of them first`,
      );
    const inputs = [...new Set(group?.offsets.map(({ topic }) => topic))].filter((topic) => !topics.includes(topic));
    // The group has no offsets for an input that was replaced, or after they have expired.
    const declared = (await admin.uses.list()).uses.flatMap(({ kind, name, role, topic }) =>
      kind === 'streams' && name === applicationId && role === 'reads' ? topic : [],
    );
    const cutInputs = await cutTopics(
      admin,
      [...existing].filter((name) => inputs.includes(name) || declared.includes(name)),
    );
    if (!preview) {
      // The manifest goes last. After a reset that has failed halfway, it makes the application refuse to start.
      if (topics.length > 0) await admin.deleteTopics(topics);
      if (group !== undefined) await admin.deleteGroups([applicationId]);
      await admin.uses.withdraw({ kind: 'streams', name: applicationId });
      await admin.deleteTopics([manifestTopic]);
    }
    return { applicationId, topics: [...topics, manifestTopic], inputs, cutInputs };
  } finally {
    await admin.close();
  }
}

async function cutTopics(admin: Admin, names: readonly string[]): Promise<ApplicationReset['cutInputs']> {
  const cut: ApplicationReset['cutInputs'][number][] = [];
  for (const topic of names) {
    const [described] = await admin.describeTopics([topic], { sizes: false });
    const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
    const deletedOffsets = (await admin.listOffsets(partitions, 'earliest')).reduce(
      (sum, { offset }) => sum + offset,
      0,
    );
    if (deletedOffsets > 0) cut.push({ topic, deletedOffsets });
  }
  return cut;
}
