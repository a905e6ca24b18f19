/** Plans all deletions. An object goes only if the user names its scope, the file has its section, and that section lacks it. */
import { titleOfUse } from '@ottla/admin';
import { assert, counted } from '@ottla/base';
import { queueTopicConfigs, takesDeadLettersConfig } from '../configs.ts';
import type { ClusterFile, ClusterState } from '../model.ts';
import { aclKey, aclName, aclOwner, isInScope, quotaKey, quotaOwner, scheduleName } from '../names.ts';
import { quotaChange } from './access.ts';
import type { Change, PlanItem, Step } from './change.ts';
import { deadLetterTopicOf, topicsOf } from './resources.ts';

export interface Pruning {
  /** The beginnings of names, or `*`. Without any, nothing is deleted. */
  readonly prefixes: readonly string[];
  readonly deletesTopics: boolean;
}

type Pruner = (file: ClusterFile, state: ClusterState, pruning: Pruning) => Iterable<PlanItem>;

/** ACLs are last, because the user may need them for the other deletions. */
const pruners: readonly (readonly ['schedules' | 'topics' | 'quotas' | 'acls', Pruner])[] = [
  ['schedules', pruneSchedules],
  ['topics', pruneTopics],
  ['quotas', pruneQuotas],
  ['acls', pruneAcls],
];

export function* planPruning(file: ClusterFile, state: ClusterState, pruning: Pruning): Generator<PlanItem> {
  assert(!pruning.prefixes.includes(''), 'a scope has a name');
  for (const [section, prune] of pruners) {
    if (file.sections.has(section)) yield* prune(file, state, pruning);
    else if (pruning.prefixes.length > 0) yield { note: `the file has no ${section}, so none are pruned` };
  }
}

function* pruneSchedules(file: ClusterFile, state: ClusterState, { prefixes }: Pruning): Generator<PlanItem> {
  const wanted = new Set(file.schedules.map(scheduleName));
  const topics = new Set([...topicsOf(file, state).keys(), ...file.schedules.map(({ topic }) => topic)]);
  for (const schedule of state.schedules) {
    const name = scheduleName(schedule);
    if (wanted.has(name)) continue;
    if (isInScope(prefixes, schedule.topic)) yield deletion('schedule', name, { kind: 'deleteSchedule', schedule });
    // After a schedule is renamed in the file, both run.
    else if (topics.has(schedule.topic))
      yield { note: `schedule ${name} is not in the file and keeps running; --prune deletes it` };
  }
}

/** Matches the state topics of stream applications and Connect by name, because version 0.5.0 did not declare their uses. */
const stateTopic = /-(changelog|repartition|topology)$|^[\w-]+-offsets\./;

/** The list of queues omits those whose group the user may not describe. Their topics still show these configs. */
const queueMarks = [...Object.keys(queueTopicConfigs), takesDeadLettersConfig];

function* pruneTopics(
  file: ClusterFile,
  state: ClusterState,
  { prefixes, deletesTopics }: Pruning,
): Generator<PlanItem> {
  const wanted = new Set([
    ...topicsOf(file, state).keys(),
    ...file.queues.map((queue) => deadLetterTopicOf(queue, state)),
    ...file.schedules.map(({ topic }) => topic),
  ]);
  const replanned = new Set(file.queues.map(({ name }) => name));
  for (const topic of state.topicNames) {
    if (wanted.has(topic) || !isInScope(prefixes, topic)) continue;
    const queue = state.queues.find(
      (one) => one.topic === topic || (one.deadLetterTopic === topic && !replanned.has(one.group)),
    );
    // The index and the schedules are parts of the topic, and go with it.
    const user = state.uses.find(
      (use) => use.topic === topic && (use.role === 'owns' || !['keyIndex', 'schedule', 'queue'].includes(use.kind)),
    );
    const stays = `topic ${topic} is not in the file, but stays`;
    if (queue !== undefined)
      yield { note: `${stays}, because queue ${queue.group} uses it; "ottla topic delete" deletes it` };
    else if (user !== undefined) yield { note: `${stays}, because ${titleOfUse(user)} ${user.role} it` };
    else if (queueMarks.some((config) => state.topics.get(topic)?.configs[config] === 'true'))
      yield { note: `${stays}, because it has the configs of a queue's topic; "ottla topic delete" deletes it` };
    else if (state.uses.some((use) => use.topic === topic && use.kind === 'queue' && use.name === ''))
      yield { note: `${stays}, because a queue uses it whose group you may not describe` };
    else if (stateTopic.test(topic))
      yield { note: `${stays}, because its name suggests the state of Streams or Connect` };
    else if (deletesTopics) yield deletion('topic', topic, { kind: 'deleteTopic', topic });
    else yield { note: `${stays}; --delete-topics deletes it with all its records` };
  }
}

function* pruneQuotas(file: ClusterFile, state: ClusterState, { prefixes }: Pruning): Generator<PlanItem> {
  const wanted = new Set(file.quotas.map(({ entity }) => quotaKey(entity)));
  for (const quota of state.quotas) {
    if (wanted.has(quotaKey(quota)) || !isInScope(prefixes, quotaOwner(quota))) continue;
    const removals = Object.fromEntries([...quota.limits.keys()].map((name) => [name, null]));
    yield { action: 'delete', line: undefined, ...quotaChange(quota, quota, removals) };
  }
}

function* pruneAcls(file: ClusterFile, state: ClusterState, { prefixes }: Pruning): Generator<PlanItem> {
  const wanted = new Set(file.acls.map(({ acl }) => aclKey(acl)));
  let kept = 0;
  for (const acl of state.acls) {
    if (wanted.has(aclKey(acl))) continue;
    if (isInScope(prefixes, aclOwner(acl))) yield deletion('acl', aclName(acl), { kind: 'deleteAcls', acls: [acl] });
    else kept += 1;
  }
  // A user who removes an entry may think that the right is revoked.
  if (kept > 0)
    yield {
      note: `the cluster keeps ${counted(kept, 'ACL')} that the file omits; --prune deletes those within its prefix`,
    };
}

function deletion(kind: Change['kind'], name: string, step: Step): Change {
  return { action: 'delete', kind, name, line: undefined, fields: [], steps: [step] };
}
