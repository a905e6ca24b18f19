/**
 * Turns commands about object storage into metadata records. An archive is a partition's segments in the bucket, and its pointer is their
 * committed state. An upload for a past version, leader epoch or era (ownership of the bucket) is always rejected. The bucket's garbage
 * collection relies on that when it deletes such objects.
 */

import { ErrorCode, outcome } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import { archiveOf, type MetadataImage } from '../image.ts';
import { accepted, type Plan, unchanged } from '../plan-context.ts';
import type { ArchivePointer } from '../state/archive.ts';
import type { ChangeArchive, ChangeBucket, OfArchiveLeader, RaiseArchiveStart } from './commands.ts';
import { withPointsInUse } from './plan-restore.ts';

const outdated = outcome(ErrorCode.INVALID_UPDATE_VERSION, 'Another change was committed meanwhile.');

export function planChangeArchive(image: MetadataImage, command: ChangeArchive): Plan {
  const { pointer } = command;
  const before = archiveOf(image, command.topicId, command.partition);
  if (pointer.version !== before.version + 1 || pointer.era !== image.bucket.era) return unchanged(outdated);
  const startOffset = Math.max(pointer.startOffset, pointer.isTiered ? before.startOffset : 0);
  return setByLeader(image, command, { ...pointer, startOffset });
}

export function planRaiseArchiveStart(image: MetadataImage, command: RaiseArchiveStart): Plan {
  const before = archiveOf(image, command.topicId, command.partition);
  return setByLeader(image, command, { ...before, startOffset: Math.max(before.startOffset, command.startOffset) });
}

export function planChangeBucket(image: MetadataImage, { expectedVersion, bucket }: ChangeBucket): Plan {
  const isNext = expectedVersion === image.bucket.version && bucket.version > expectedVersion;
  const problem = levelProblem(image, 'remoteStorage') ?? (isNext ? undefined : outdated);
  return problem === undefined
    ? accepted([{ kind: 'bucketSet', bucket: withPointsInUse(image, bucket) }])
    : unchanged(problem);
}

function setByLeader(image: MetadataImage, command: OfArchiveLeader, pointer: ArchivePointer): Plan {
  const { topicId, partition, brokerId, leaderEpoch } = command;
  const state = image.topics.get(topicId)?.partitions[partition];
  const problem = levelProblem(image, 'remoteStorage');
  if (problem !== undefined) return unchanged(problem);
  if (state?.leader !== brokerId || state.leaderEpoch !== leaderEpoch)
    return unchanged(outcome(ErrorCode.NOT_LEADER_OR_FOLLOWER));
  return accepted([{ kind: 'archiveSet', topicId, partition, pointer }]);
}
