/**
 * Decides what follows if a name belongs to another topic than the one in the manifest. It compares ids of topics, not of lives: a restore
 * of the whole cluster keeps these ids, and takes inputs, offsets and changelogs back to the same moment.
 */
import type { TopicDescription } from '@ottla/admin';
import { resetCommand, StreamsError } from '../errors.ts';
import type { Plan } from '../graph/plan.ts';

type PresentTopic = Pick<TopicDescription, 'name' | 'topicId' | 'life'>;

interface KnownTopics {
  /** From the manifest, by name. */
  readonly topicIds: ReadonlyMap<string, string>;
  readonly acceptedTopicIds: readonly string[];
}

/** Returns the warnings about changes with which the application can continue. Throws a `StreamsError` for the others. */
export function checkChangedTopics(plan: Plan, present: readonly PresentTopic[], known: KnownTopics): string[] {
  const warnings: string[] = [];
  const problems = new Map<string, string>();
  for (const topic of present) {
    const earlierId = known.topicIds.get(topic.name) ?? topic.topicId;
    if (earlierId === topic.topicId) continue;
    const { stops, reason } = consequenceOf(plan, topic, earlierId);
    if (stops && !known.acceptedTopicIds.includes(topic.topicId)) problems.set(topic.topicId, reason);
    else warnings.push(reason);
  }
  if (problems.size === 0) return warnings;
  const ids = [...problems.keys()].map((id) => `'${id}'`).join(', ');
  throw new StreamsError(
    'incompatibleTopology',
    `${[...problems.values()].join('; ')}. To compute everything again, stop all instances and run ${resetCommand(plan.applicationId)}. Only if you know that the state fits the offsets of the group, keep both with the option acceptedTopicIds: [${ids}]`,
  );
}

export function lostOutputText({ applicationId }: Plan, topic: string): string {
  return `the output topic ${topic} was restored or created again, so it may lack earlier results. To write all results again, stop all instances and run ${resetCommand(applicationId)}`;
}

function consequenceOf(
  plan: Plan,
  { name, topicId, life }: PresentTopic,
  earlierId: string,
): { stops: boolean; reason: string } {
  // A topic that was created again continues nothing, except itself after a restore of the whole cluster.
  const isRestored = life.originId !== topicId && life.continues.length > 0 && life.continues.at(-1)?.id !== topicId;
  if (!isRestored && life.continues.some(({ id }) => id === earlierId))
    return {
      stops: false,
      reason: `topic ${name} was mirrored from another cluster. The results are exact if the application had stopped there, and the mirror had copied everything; otherwise run ${resetCommand(plan.applicationId)}`,
    };
  const change = isRestored ? 'restored from a backup' : 'deleted and created again';
  if ([...plan.changelogs(), ...plan.inputs('internal')].includes(name))
    return {
      stops: true,
      reason: `the internal topic ${name} was ${change}, so the results of processed records may be missing`,
    };
  if (!plan.inputs('external').includes(name)) return { stops: false, reason: lostOutputText(plan, name) };
  if (isRestored)
    return {
      stops: true,
      reason: `the input topic ${name} was ${change}, so records would count twice, or count although the topic has lost them`,
    };
  // Each record of the new topic is processed once, which is all that an application without state promises.
  return {
    stops: plan.changelogs().length > 0,
    reason: `the input topic ${name} was ${change}, and the results so far come from records that it does not have`,
  };
}
