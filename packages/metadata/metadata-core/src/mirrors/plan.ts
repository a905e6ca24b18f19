/**
 * Plans the changes of mirrors, which copy topics from another cluster. Commands and records call a mirror a link. A mirror topic is
 * read-only until it is promoted; `mirrorPhases` shows the steps.
 */
import { ErrorCode, outcome, type ProtocolOutcome, type TopicId, unreachable } from '@ottla/base';
import { hasCapability, levelProblem } from '../features/levels.ts';
import { HeapBudget } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import { itemsPerCommandMax, linkBytesMax, linksMax } from '../limits.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import type { MirrorRecord } from '../records/mirrors.ts';
import { replayAll } from '../replay.ts';
import { isMirrorTopic, type MirrorDefinition, type MirrorPhase, type MirrorState } from '../state/mirror.ts';
import { lifeOf } from '../state/topic-life.ts';
import { weighMirrorNote } from '../state/weights.ts';
import type { ChangeMirror, MirrorChange, MirrorCheckpointReport, MirrorEndReport, MirrorUpdate } from './commands.ts';
import { type MirrorTopic, topicsOfMirror, unknownMirror } from './read.ts';

type Planned = (MirrorRecord | RecordOf<'topicLifeSet'>)[] | ProtocolOutcome;

export function planChangeMirror(image: MetadataImage, command: ChangeMirror, context: PlanContext): Plan {
  const planned = levelProblem(image, 'mirroring') ?? planChange(image, command, context);
  return Array.isArray(planned) ? accepted(planned) : unchanged(planned);
}

function planChange(image: MetadataImage, { link: name, change }: ChangeMirror, context: PlanContext): Planned {
  if (change.kind === 'create') return planCreate(image, name, change.definition);
  const mirror = image.links.get(name);
  if (mirror === undefined) return unknownMirror(name);
  switch (change.kind) {
    case 'update':
      return planUpdate(image, mirror, change.definition);
    case 'delete':
      return planDelete(image, name);
    case 'note':
      return planNotes(mirror, change.notes, new HeapBudget(image, context));
    case 'stop':
      return planStop(image, name, change);
    case 'checkpoint':
      return planCheckpoints(image, name, change.reports);
    case 'promote':
      return planPromote(image, name, change.topicIds);
    case 'advance':
      return planAdvance(image, name, change.reports);
    default:
      return unreachable(change);
  }
}

function planCreate(image: MetadataImage, name: string, definition: MirrorDefinition): Planned {
  if (!/^[a-zA-Z0-9][\w.-]{0,63}$/.test(name))
    return invalid(
      'The name of a mirror has 1 to 64 letters, digits, ".", "_" and "-", and begins with a letter or digit.',
    );
  if (image.links.has(name)) return outcome(ErrorCode.DUPLICATE_RESOURCE, `Mirror ${name} already exists.`);
  if (image.links.size >= linksMax)
    return outcome(ErrorCode.POLICY_VIOLATION, `A cluster has at most ${linksMax} mirrors; delete one first.`);
  return definitionProblem(definition) ?? [{ kind: 'linkSet', name, version: 1, definition }];
}

function planUpdate(image: MetadataImage, mirror: MirrorState, changed: MirrorUpdate): Planned {
  const definition: MirrorDefinition = {
    sourceClusterId: mirror.sourceClusterId,
    isPaused: changed.isPaused ?? mirror.isPaused,
    bytesPerSecond: changed.bytesPerSecond ?? mirror.bytesPerSecond,
    settings: changed.settings ?? mirror.settings,
    secrets: changed.secrets ?? mirror.secrets,
  };
  const records: MirrorRecord[] = [{ kind: 'linkSet', name: mirror.name, version: mirror.version + 1, definition }];
  for (const topic of changed.isPaused === false ? topicsOfMirror(image, mirror.name) : [])
    if (topic.mirror.phase === 'stopped') records.push(phaseRecord(topic, 'copying', ''));
  return definitionProblem(definition) ?? records;
}

function definitionProblem({ bytesPerSecond, settings, secrets }: MirrorDefinition): ProtocolOutcome | undefined {
  if (!Number.isSafeInteger(bytesPerSecond) || bytesPerSecond < 0)
    return invalid('The rate of a mirror is a whole number of bytes per second, or 0 for no limit.');
  const bytes = [...settings].reduce((sum, [key, value]) => sum + key.length + value.length, secrets.length);
  if (bytes <= linkBytesMax) return undefined;
  return invalid(
    `The settings of a mirror have at most ${linkBytesMax} bytes, these have ${bytes}; leave out unneeded certificates.`,
  );
}

/** Without its mirror, a mirror topic could never become writable. */
function planDelete(image: MetadataImage, name: string): Planned {
  const [first, ...others] = topicsOfMirror(image, name).filter(isMirrorTopic);
  if (first === undefined) return [...livesOfPromoted(image, name), { kind: 'linkDeleted', name }];
  const topics = others.length === 0 ? first.name : `${first.name} and ${others.length} more`;
  return outcome(
    ErrorCode.POLICY_VIOLATION,
    `Mirror ${name} still has mirror topics: ${topics}. Promote them, or pause the mirror and delete them.`,
  );
}

/** Positions from the source stay valid when the topic forgets that it was a mirror topic. */
function livesOfPromoted(image: MetadataImage, link: string): RecordOf<'topicLifeSet'>[] {
  if (!hasCapability(image, 'topicLives')) return [];
  return topicsOfMirror(image, link).map((topic) => ({ kind: 'topicLifeSet', topicId: topic.id, life: lifeOf(topic) }));
}

function planNotes(mirror: MirrorState, notes: ReadonlyMap<string, string | null>, budget: HeapBudget): Planned {
  if (notes.size > itemsPerCommandMax) return invalid(`One command changes at most ${itemsPerCommandMax} notes.`);
  const records: MirrorRecord[] = [];
  let bytes = 0;
  for (const [key, given] of notes) {
    const value = given ?? undefined;
    if (mirror.notes.get(key) === value) continue;
    if (value !== undefined) bytes += weighMirrorNote(key, value);
    records.push({ kind: 'linkNoteSet', name: mirror.name, key, value });
  }
  return budget.take('links', bytes, `With more state of mirror ${mirror.name}`) ?? records;
}

/** Stops copying one topic. If the reason is missed tombstones, it also clears `completeAtMs` in the topic's checkpoints. */
function planStop(
  image: MetadataImage,
  link: string,
  { topicId, reason, warnsOfTombstones = false }: Extract<MirrorChange, { kind: 'stop' }>,
): Planned {
  const topic = mirrorTopic(image, link, topicId);
  if (topic?.mirror.phase !== 'copying') return [];
  const records = [phaseRecord(topic, 'stopped', reason)];
  for (const [partition, stored] of warnsOfTombstones ? topic.mirror.checkpoints : [])
    records.push({ kind: 'mirrorCheckpointSet', topicId, partition, checkpoint: { ...stored, completeAtMs: -1 } });
  return records;
}

/** Stores the checkpoints that partition leaders report. Reports of deposed leaders and outdated ones are ignored. */
function planCheckpoints(image: MetadataImage, link: string, reports: readonly MirrorCheckpointReport[]): Planned {
  const records: MirrorRecord[] = [];
  for (const { topicId, partition, leaderEpoch, checkpoint } of reports) {
    const topic = mirrorTopic(image, link, topicId);
    if (topic?.mirror.phase !== 'copying' || topic.partitions[partition]?.leaderEpoch !== leaderEpoch) continue;
    const { sourceEpoch, completeAtMs, ...offsets } = checkpoint;
    if (Math.min(sourceEpoch + 1, completeAtMs + 1, ...Object.values(offsets)) < 0)
      return invalid('The checkpoint of a mirror partition has a negative number.');
    // A command that has timed out may arrive after a later one.
    const stored = topic.mirror.checkpoints.get(partition) ?? checkpoint;
    if (sourceEpoch < stored.sourceEpoch || checkpoint.skippedEndOffset < stored.skippedEndOffset) continue;
    records.push({ kind: 'mirrorCheckpointSet', topicId, partition, checkpoint });
  }
  return records;
}

function planPromote(image: MetadataImage, link: string, topicIds: readonly TopicId[]): Planned {
  const records: MirrorRecord[] = [];
  for (const topicId of new Set(topicIds)) {
    const topic = mirrorTopic(image, link, topicId);
    if (topic === undefined) {
      const name = image.topics.get(topicId)?.name ?? `with the id ${topicId}`;
      return outcome(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        `Mirror ${link} has no topic ${name}; nothing was promoted.`,
      );
    }
    const { phase, reason } = topic.mirror;
    if (phase === 'copying' || phase === 'stopped') records.push(phaseRecord(topic, 'promoting', reason));
  }
  return records;
}

/**
 * Stores the progress of a promotion. Each leader reports where its copy ends, and then that it is sealed: the transactions that were open
 * there are aborted. Until then, a new leader may correct the end. A topic becomes writable in the same commit that seals its last partition.
 */
function planAdvance(image: MetadataImage, link: string, reports: readonly MirrorEndReport[]): Planned {
  const records: MirrorRecord[] = [];
  const advanced = new Set<TopicId>();
  for (const { topicId, partition, leaderEpoch, end } of reports) {
    const topic = mirrorTopic(image, link, topicId);
    if (topic?.mirror.phase !== 'promoting' || topic.partitions[partition]?.leaderEpoch !== leaderEpoch) continue;
    if (Math.min(end.endOffset, end.sourceEndOffset + 1, end.abortedTransactions) < 0)
      return invalid('The end of a mirror partition has a negative number.');
    if (topic.mirror.ends.get(partition)?.isSealed === true) continue;
    records.push({ kind: 'mirrorEndSet', topicId, partition, end });
    advanced.add(topicId);
  }
  const next = replayAll(image, records);
  for (const topicId of advanced) {
    const topic = mirrorTopic(next, link, topicId);
    if (topic?.partitions.every((_, index) => topic.mirror.ends.get(index)?.isSealed === true) === true)
      records.push(phaseRecord(topic, 'promoted', topic.mirror.reason));
  }
  return records;
}

function mirrorTopic(image: MetadataImage, link: string, topicId: TopicId): MirrorTopic | undefined {
  const topic = image.topics.get(topicId);
  return topic?.mirror?.link === link ? (topic as MirrorTopic) : undefined;
}

function phaseRecord({ id: topicId, mirror }: MirrorTopic, phase: MirrorPhase, reason: string): MirrorRecord {
  return { kind: 'topicMirrorSet', topicId, link: mirror.link, sourceTopicId: mirror.sourceTopicId, phase, reason };
}

function invalid(message: string): ProtocolOutcome {
  return outcome(ErrorCode.INVALID_REQUEST, message);
}
