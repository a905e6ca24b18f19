/** Plans the step of a site into another phase. `state/standby.ts` has the diagram. */
import type { ProducerId } from '@ottla/base';
import { firstRevisionAt } from '../generation/plan.ts';
import type { MetadataImage } from '../image.ts';
import { leaderEpochsPerGeneration, skippedPerEra } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import type { Revision } from '../state/revision.ts';
import { brokerOwnerStart } from '../state/session.ts';
import { type SitePhase, type StandbyState, unknownGeneration } from '../state/standby.ts';
import { isRestoring } from '../state/topic.ts';
import { lifeInGeneration, lifeOf, restoredLife } from '../state/topic-life.ts';
import { isInternalTopic } from '../state/topic-name.ts';
import type { EnterPhase } from './commands.ts';
import { highestLeaderEpoch, leaderEpochSum, planned, refused, siteRecord } from './site-records.ts';

const phases: Readonly<Record<SitePhase, { readonly next: readonly SitePhase[]; readonly words: string }>> = {
  primary: {
    next: ['closing', 'replaced'],
    words: 'is the primary already, so applications belong here. The command is for a standby, and has changed nothing',
  },
  closing: { next: ['primary', 'replaced'], words: 'is closed for a switch' },
  replaced: {
    next: ['returning'],
    words: 'waits for the new primary. If that is lost for good, "ottla standby unpair --force" opens this site',
  },
  returning: { next: ['following'], words: 'is still setting its last records aside' },
  following: { next: ['promoting', 'drillStarting'], words: 'follows its primary, and is in no drill' },
  promoting: { next: ['primary'], words: 'is being promoted' },
  drillStarting: { next: ['drill'], words: 'is starting a drill' },
  drill: { next: ['drillEnding'], words: 'is in a drill; "ottla standby drill end" discards its writes' },
  drillEnding: { next: ['following'], words: 'is ending a drill' },
};

/** The eras of ids and tokens to skip if the other site's latest era is unknown: those that it has skipped, and those it has used. */
const withUnseenEra = 2;

/** The reason to refuse a request that does not fit this phase. */
export function wrongPhase(phase: SitePhase): string {
  return `This site ${phases[phase].words}.`;
}

export function planPhase(image: MetadataImage, site: StandbyState, change: EnterPhase, context: PlanContext): Plan {
  const { phase } = change;
  if (phase === site.phase) return planned([]);
  if (!phases[site.phase].next.includes(phase)) return refused(wrongPhase(site.phase));
  // A partition was cut back to 35, and its ISR crashed. A replica with the writes of a drill up to 41 may lead now (FAULT-921).
  if (change.leaderEpochSum !== undefined && change.leaderEpochSum !== leaderEpochSum(image))
    return refused('A leader has changed while the logs were truncated, so they are checked again.');
  const entered = siteRecord(site, { phase });
  switch (phase) {
    case 'closing': {
      const restoring = [...image.topics.values()].find(isRestoring);
      return restoring === undefined
        ? planned([entered])
        : refused(`Topic ${restoring.name} is being restored; switch after that.`);
    }
    case 'replaced':
    case 'drillEnding': {
      const leaderEpoch = highestLeaderEpoch(image) + 1;
      return planned([
        ...endedClientSessions(image),
        { kind: 'leaderEpochsRaised', leaderEpoch },
        siteRecord(site, { phase, leaderEpoch }),
      ]);
    }
    case 'returning':
      return planned([siteRecord(site, { phase, era: site.era + 1, seen: undefined })]);
    case 'promoting':
    case 'drillStarting':
      return planCutBack(image, site, change);
    case 'following':
      return planned([...createdAfterPoint(image, site), { kind: 'logsCutBack' }, entered]);
    case 'primary':
    case 'drill': {
      if (site.phase === 'closing') return planned([entered]);
      const isExact = phase === 'primary' && site.point?.isFinal === true;
      const eras = skippedEras(site);
      return planned([
        ...createdAfterPoint(image, site),
        ...deletedFromPoint(image, site),
        { kind: 'logsCutBack' },
        // A system outside that saw a raised token in a drill would refuse the holders on the primary for good.
        {
          kind: 'revisionReached',
          revision: phase === 'drill' ? image.coordination.revision : raisedRevision(image, change.nowMs, eras),
        },
        skippedProducerIds(image, eras),
        ...(isExact ? [] : [...newLives(image, site, context), skippedSchemaIds(image, eras)]),
        entered,
      ]);
    }
  }
}

/** Ends the sessions of clients, so that lock holders and Connect workers learn that they must stop. */
export function endedClientSessions({ coordination }: MetadataImage): MetadataRecord[] {
  return [...coordination.sessions.values()]
    .filter(({ owner }) => !owner.startsWith(brokerOwnerStart))
    .map(({ id }, index) => ({
      kind: 'sessionEnded',
      sessionId: id,
      reason: 'expired',
      revision: (coordination.revision + 1 + index) as Revision,
    }));
}

/** A replaced primary opens without its successor, whose tokens, ids and offsets programs may have stored. */
export function reopeningRecords(image: MetadataImage, nowMs: number): MetadataRecord[] {
  const revision = raisedRevision(image, nowMs, withUnseenEra);
  // The leaders report where the former lives have ended, and tell that from the first epoch of the generation.
  const generation = Math.floor(highestLeaderEpoch(image) / leaderEpochsPerGeneration) + 1;
  const lives = [...image.topics.values()]
    .filter((topic) => !isInternalTopic(topic.name) && !isRestoring(topic))
    .map(
      (topic): MetadataRecord => ({ kind: 'topicLifeSet', topicId: topic.id, life: lifeInGeneration(topic, revision) }),
    );
  return [
    { kind: 'revisionReached', revision },
    skippedProducerIds(image, withUnseenEra),
    skippedSchemaIds(image, withUnseenEra),
    ...lives,
    { kind: 'leaderEpochsRaised', leaderEpoch: generation * leaderEpochsPerGeneration },
  ];
}

function planCutBack(
  image: MetadataImage,
  site: StandbyState,
  { phase, isPlanned, acceptsIncomplete }: EnterPhase,
): Plan {
  const { point } = site;
  if (point === undefined) return refused('This standby has no complete point yet; see "ottla standby status".');
  if (point.incomplete.length > 0 && acceptsIncomplete !== true)
    return refused(
      `These parts are being copied again, and do not fit the point: ${point.incomplete.join(', ')}. Wait for the next point. If the primary is lost or has gone backwards, "ottla standby promote --force --accept-incomplete" opens this site with what it has.`,
    );
  const leaderEpoch = highestLeaderEpoch(image) + skippedEras(site) * skippedPerEra.leaderEpochs;
  // A primary that was closed for the point may have opened again, unless it has handed over.
  const promoted = phase === 'promoting' ? { era: site.era + 1, point: { ...point, isFinal: isPlanned === true } } : {};
  return planned([{ kind: 'leaderEpochsRaised', leaderEpoch }, siteRecord(site, { phase, leaderEpoch, ...promoted })]);
}

/** Removes the topics and partitions created after the recovery point. Their leaders have set their records aside. */
function createdAfterPoint({ topics }: MetadataImage, { ranges }: StandbyState): MetadataRecord[] {
  return [...topics.values()].flatMap(({ id: topicId, partitions }): MetadataRecord[] => {
    const count = ranges.get(topicId)?.endOffsets.length;
    if (count === undefined) return [{ kind: 'topicDeleted', topicId }];
    return count < partitions.length ? [{ kind: 'partitionsRemoved', topicId, count }] : [];
  });
}

/** Empties the point's ranges of topics deleted here. The other site has their only copy, and sets it aside when it returns. */
function deletedFromPoint({ topics }: MetadataImage, { ranges }: StandbyState): MetadataRecord[] {
  return [...ranges.keys()]
    .filter((topicId) => !topics.has(topicId))
    .map((topicId) => ({ kind: 'pointRangesSet', topicId, ranges: { startOffsets: [], endOffsets: [] } }));
}

/** How many eras of tokens and ids to skip, because the other site may have assigned some after the point. */
function skippedEras({ point }: StandbyState): number {
  return point?.generation === unknownGeneration ? withUnseenEra : 1;
}

function raisedRevision(image: MetadataImage, nowMs: number, eras: number): Revision {
  return (firstRevisionAt(image, nowMs) + eras * skippedPerEra.revisions) as Revision;
}

function skippedProducerIds({ nextProducerId }: MetadataImage, eras: number): MetadataRecord {
  return {
    kind: 'producerIdsReserved',
    nextProducerId: (nextProducerId + eras * skippedPerEra.producerIds) as ProducerId,
  };
}

function skippedSchemaIds({ registry }: MetadataImage, eras: number): MetadataRecord {
  return {
    kind: 'registryReached',
    nextId: registry.nextId + eras * skippedPerEra.schemaIds,
    revision: registry.revision + 1,
  };
}

/** Gives each topic a new incarnation (life), because offsets after the point mean other records on the other site. */
function newLives({ topics }: MetadataImage, { ranges }: StandbyState, context: PlanContext): MetadataRecord[] {
  return [...topics.values()].flatMap((topic): MetadataRecord[] => {
    const endOffsets = ranges.get(topic.id)?.endOffsets;
    if (endOffsets === undefined) return [];
    const life = restoredLife(context.randomTopicId(), { life: lifeOf(topic), endOffsets });
    return [{ kind: 'topicLifeSet', topicId: topic.id, life }];
  });
}
