/**
 * Plans the changes of a site, which is one of two clusters that are paired as primary and standby. `state/standby.ts` explains the terms,
 * and `planPhase` plans the changes of the phase.
 */
import { counted, ErrorCode, type LeaderEpoch } from '@ottla/base';
import { decodeRecords } from '../encode-records.ts';
import { hasCapability, levelProblem } from '../features/levels.ts';
import { type MetadataImage, topicByName } from '../image.ts';
import { leaderEpochsAheadOfPrimary } from '../limits.ts';
import { type Assigned, assignByPlacement } from '../partitions/assign.ts';
import { partitionRecord } from '../partitions/partition-records.ts';
import { clusterSizeProblem, replicasOf } from '../partitions/quantity.ts';
import { replicaBrokers } from '../partitions/replica-brokers.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { replayAll } from '../replay.ts';
import { onePerHost } from '../state/broker-hosts.ts';
import { leadership } from '../state/partition.ts';
import { type StandbyState, setAsideKey, unknownGeneration, whySiteIsClosed } from '../state/standby.ts';
import { foldTopicName, isInternalTopic } from '../state/topic-name.ts';
import { withReplication } from '../topics/default-replication.ts';
import type { ChangeStandby, StagedTopic, StandbyChange } from './commands.ts';
import { endedClientSessions, planPhase, reopeningRecords } from './plan-phase.ts';
import { planned, refused, siteRecord, withIncomplete } from './site-records.ts';

type Change<Kind> = Extract<StandbyChange, { readonly kind: Kind }>;

/** Except for `pair`, a change is refused unless `version` is the current version of the site, or -1 for any. */
export function planChangeStandby(
  image: MetadataImage,
  { version, change }: ChangeStandby,
  context: PlanContext,
): Plan {
  const problem = levelProblem(image, 'standby');
  if (problem !== undefined) return refused(problem.message, problem.code);
  if (change.kind === 'pair') return planPair(image, change);
  const site = image.standby;
  if (site === undefined) return refused('This cluster is not paired; see "ottla standby pair --help".');
  if (version !== -1 && version !== site.version)
    return refused('The state of the site has changed meanwhile.', ErrorCode.INVALID_UPDATE_VERSION);
  if (change.kind === 'unpair') return planUnpair(image, site, change);
  if (change.kind === 'enter') return planPhase(image, site, change, context);
  if (change.kind === 'countPoint') return planCountPoint(image, site, change);
  if (whySiteIsClosed(site) === undefined) return refused('A site that is open to clients takes no copies.');
  switch (change.kind) {
    case 'stage':
      return planStage(image, site, change, context);
    case 'copy': {
      const seen = hasCapability(image, 'pointSerials') ? (change.seen ?? site.seen) : undefined;
      return planned([...decodeRecords(change.records), siteRecord(site, { point: change.point ?? site.point, seen })]);
    }
    case 'markIncomplete':
      return planned([siteRecord(site, { version: site.version, point: withIncomplete(site.point, change.name) })]);
    case 'setAside': {
      // The next leader of the partition may have fewer of the same records.
      const known = site.setAside.get(setAsideKey(change.range))?.endOffset ?? 0;
      return planned(known > change.range.endOffset ? [] : [{ kind: 'recordsSetAside', range: change.range }]);
    }
  }
}

/**
 * Gives the primary's next point a serial: the current time, or the last serial plus one if that is higher. A plain counter would repeat: a
 * primary that is reverted from 9 to 5 and followed again counts 6 a second time, and a later revert to the first 8 would go unnoticed.
 */
function planCountPoint(image: MetadataImage, site: StandbyState, { nowMs }: Change<'countPoint'>): Plan {
  const problem = levelProblem(image, 'pointSerials');
  if (problem !== undefined) return refused(problem.message, problem.code);
  const pointSerial = Math.max((site.pointSerial ?? 0) + 1, nowMs);
  return planned([siteRecord(site, { version: site.version, pointSerial })]);
}

/** Makes this cluster a primary or an empty standby. If the two sites are paired already, it updates the details of the other one. */
function planPair(image: MetadataImage, { other, isStandby, era, validateOnly }: Change<'pair'>): Plan {
  const problem = pairProblem(image, other.clusterId, isStandby);
  if (problem !== undefined) return refused(problem);
  if (validateOnly) return planned([]);
  const site = image.standby;
  if (site !== undefined)
    return planned([
      siteRecord(site, { other, point: site.point && { ...site.point, generation: unknownGeneration } }),
    ]);
  const phase = isStandby ? 'following' : 'primary';
  const first = siteRecord({ version: 0, phase, era, leaderEpoch: 0, generation: 0, other, point: undefined }, {});
  return planned(isStandby ? [...endedClientSessions(image), ...deletedTopics(image), first] : [first]);
}

function pairProblem(image: MetadataImage, otherId: string, isStandby: boolean): string | undefined {
  const { clusterId } = image.cluster;
  if (otherId === clusterId)
    return `Both sites have the cluster id ${clusterId}. A standby is another cluster, with a cluster.id of its own.`;
  const pairedId = image.standby?.other.clusterId;
  if (pairedId === otherId) return undefined;
  if (pairedId !== undefined)
    return `Cluster ${clusterId} is paired with ${pairedId}; run "ottla standby unpair" there first.`;
  if (image.links.size > 0)
    return `Cluster ${clusterId} has the mirrors ${[...image.links.keys()].join(', ')}, which a standby cannot follow; end them with "ottla mirror promote" and "ottla mirror delete".`;
  const topics = [...image.topicIds.keys()].filter((name) => !isInternalTopic(name));
  const contents = Object.entries({
    topic: topics.length,
    key: image.coordination.keys.size,
    schema: image.registry.schemas.size,
  }).flatMap(([noun, count]) => (count > 0 ? [counted(count, noun)] : []));
  if (!isStandby || contents.length === 0) return undefined;
  const example = topics.length === 0 ? '' : `, such as topic ${topics[0]}`;
  return `Cluster ${clusterId} has ${contents.join(', ')}, which it would lose as a standby${example}. Use an empty cluster, and check that the two sites are not swapped.`;
}

/** Ends the pair. A primary keeps its data. A standby that has a point must be promoted first, and one without loses its topics. */
function planUnpair(
  image: MetadataImage,
  { phase, point, other }: StandbyState,
  { force, nowMs }: Change<'unpair'>,
): Plan {
  const ended: MetadataRecord = { kind: 'siteSet', site: undefined };
  // Running clients expect `pairIdOf` to stay the same.
  const origin: MetadataRecord = {
    kind: 'originSet',
    clusterId: image.cluster.originClusterId ?? image.cluster.clusterId,
  };
  if (phase === 'primary' || phase === 'closing') return planned([origin, ended]);
  if (phase === 'replaced' && force) return planned([...reopeningRecords(image, nowMs), origin, ended]);
  if (phase === 'replaced')
    return refused(
      `Cluster ${other.clusterId} may take writes. If it is lost for good, --force opens this site again.`,
    );
  if (point !== undefined)
    return refused(
      'The logs of a standby are consistent only after "ottla standby promote". Unpair the primary, promote this site, and then unpair it.',
    );
  if (force || image.topics.size === 0) return planned([...deletedTopics(image), ended]);
  return refused('This standby has no complete point. --force deletes the topics that it has begun to copy.');
}

function deletedTopics({ topics }: MetadataImage): MetadataRecord[] {
  return [...topics.keys()].map((topicId) => ({ kind: 'topicDeleted', topicId }));
}

/** Prepares a standby for copying: creates the topics and partitions that it lacks, and keeps its leader epochs above the primary's. */
function planStage(image: MetadataImage, site: StandbyState, change: Change<'stage'>, context: PlanContext): Plan {
  const isAhead = site.leaderEpoch > change.leaderEpoch;
  const leaderEpoch = (isAhead ? site.leaderEpoch : change.leaderEpoch + leaderEpochsAheadOfPrimary) as LeaderEpoch;
  const records: MetadataRecord[] = isAhead ? [] : [{ kind: 'leaderEpochsRaised', leaderEpoch }];
  let { point } = site;
  let working = image;
  for (const topic of change.topics) {
    const { topicId, name } = topic;
    const step: MetadataRecord[] = [];
    const namesake = topicByName(working, working.topicNamesFolded.get(foldTopicName(name)) ?? '');
    if (namesake !== undefined && namesake.id !== topicId) {
      // The primary has deleted the topic and created it again. One name cannot have both.
      step.push({ kind: 'topicDeleted', topicId: namesake.id });
      if (site.ranges.has(namesake.id)) point = withIncomplete(point, namesake.name);
    }
    if (!working.topics.has(topicId)) step.push({ kind: 'topicCreated', topicId, name });
    const present = working.topics.get(topicId)?.partitions.length ?? 0;
    const assigned = assignReplicas(working, topic, present, context);
    if (!assigned.ok) return refused(`Topic ${name}: ${assigned.outcome.message}`);
    for (const [index, state] of assigned.partitions.entries())
      step.push(partitionRecord(topicId, present + index, { ...state, ...leadership(state.leader, leaderEpoch) }));
    working = replayAll(working, step);
    records.push(...step);
  }
  return planned([...records, siteRecord(site, { leaderEpoch, point })]);
}

/** A partition gets the replicas that it has on the primary, or more if that is the default here, as far as this site has hosts. */
function assignReplicas(
  image: MetadataImage,
  topic: StagedTopic,
  firstPartition: number,
  context: PlanContext,
): Assigned {
  const count = topic.partitions - firstPartition;
  const byDefault = withReplication(
    image,
    { ...topic, replicationFactor: -1, assignments: [], configs: new Map() },
    context,
  );
  const hosts = onePerHost(replicaBrokers(image)).length;
  const replicationFactor = Math.min(hosts, Math.max(byDefault.replicationFactor, topic.replicationFactor));
  const assigned = assignByPlacement(image, { count, replicationFactor, firstPartition }, context);
  if (!assigned.ok) return assigned;
  const growth = { added: count, inCommand: 0, addedReplicas: replicasOf(assigned.partitions) };
  const outcome = clusterSizeProblem(image, { ...growth, heapBytesMax: context.heapBytesMax });
  return outcome === undefined ? assigned : { ok: false, outcome };
}
