import { type Offset, randomHex, succeeded } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { type ArchivePointer, archiveOf, type MetadataImage, noArchive } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { Archive, type ArchiveLocation } from '../archive/archive.ts';
import { UploadOutdated } from '../archive/upload.ts';
import { objectName, partitionFolder } from '../bucket/layout.ts';
import type { StorageContext } from '../context.ts';

/** One change of an archive. It holds only if neither the pointer nor the leader changes before its commit. */
export interface Change {
  readonly before: ArchivePointer;
  readonly newName: () => string;
  commit(archive: Archive, state: Pick<ArchivePointer, 'isTiered' | 'startOffset' | 'uploadedAtMs'>): Promise<void>;
}

/** A replica with the committed state of its archive. */
export class PartitionArchive {
  readonly context: StorageContext;
  readonly partition: Partition;
  readonly log: PartitionLog;
  readonly location: ArchiveLocation;
  #archives: MetadataImage['archives'] | undefined;
  #pointer = noArchive;

  constructor(context: StorageContext, partition: Partition) {
    this.context = context;
    this.partition = partition;
    this.log = partition.log;
    this.location = { bucket: context.bucket, folder: partitionFolder(partition.topicId, partition.index) };
  }

  get pointer(): ArchivePointer {
    const image = this.context.metadata.image();
    if (image.archives !== this.#archives)
      this.#pointer = archiveOf(image, this.partition.topicId, this.partition.index);
    this.#archives = image.archives;
    return this.#pointer;
  }

  /** Whether the topic has `remote.storage.enable`. */
  get wantsTiers(): boolean {
    return this.log.settings.tiers !== undefined;
  }

  /** Whether clients read from the archive. */
  get isTiered(): boolean {
    return this.wantsTiers && this.pointer.isTiered;
  }

  /** Whether the pointer was committed since the last take-over of the bucket. If not, the bucket may have a newer archive. */
  get isVerified(): boolean {
    const { owner, era } = this.context.metadata.image().bucket;
    return owner !== '' && this.pointer.era === era;
  }

  /** The start of the partition for clients. */
  get startOffset(): Offset {
    const { manifest, startOffset } = this.pointer;
    if (!this.isTiered) return this.log.startOffset;
    return (manifest === '' ? Math.max(startOffset, this.log.startOffset) : startOffset) as Offset;
  }

  open(): Promise<Archive> {
    return Archive.open(this.location, this.pointer);
  }

  beginChange(): Change {
    const { metadata, randomness, nodeId: brokerId } = this.context;
    const { topicId, topicName: topic, index: partition, leaderEpoch } = this.partition;
    const before = this.pointer;
    const [era, version] = [metadata.image().bucket.era, before.version + 1];
    const newName = (): string => objectName({ era, leaderEpoch, version }, randomHex(randomness));
    const commit: Change['commit'] = async (archive, state) => {
      const restoredEra = metadata.image().bucket.restored?.era;
      const pointer = await archive.with({ restoredEra }).save({ ...state, era, version, topic, newName });
      const result = await metadata.submit({
        kind: 'changeArchive',
        topicId,
        partition,
        brokerId,
        leaderEpoch,
        pointer,
      });
      if (result.kind !== 'committed') throw new Error(`the upload was not committed: ${result.outcome.message}`);
      if (!succeeded(result.reply.outcome)) throw new UploadOutdated(result.reply.outcome.message);
    };
    return { before, newName, commit };
  }

  /** Makes a new start durable on all nodes. It needs no bucket. */
  async raiseStart(startOffset: number): Promise<void> {
    const { metadata, nodeId: brokerId } = this.context;
    const { topicId, index: partition, leaderEpoch } = this.partition;
    const result = await metadata.submit({
      kind: 'raiseArchiveStart',
      topicId,
      partition,
      brokerId,
      leaderEpoch,
      startOffset,
    });
    const outcome = result.kind === 'committed' ? result.reply.outcome : result.outcome;
    if (!succeeded(outcome)) throw new Error(outcome.message);
  }

  warn(event: string, reason: string): void {
    const { topicName: topic, index: partition } = this.partition;
    if (!this.context.bucket.isClosed) this.context.problems.warn(event, event, { topic, partition, reason });
  }
}
