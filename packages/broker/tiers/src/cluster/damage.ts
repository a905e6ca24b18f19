/**
 * Reads suspect objects of the bucket again, and finds out what their loss means. An object matters only if a kept backup point needs it,
 * or an archive: the current uploads of a partition, on which the next points build.
 *
 * For example, a lifecycle rule has deleted a segment of `orders-0`, which is not tiered. Each point that lists it is reported as damaged.
 * The log still has the records, so the archive is emptied, the leader uploads it again, and a new point is whole.
 */
import { counted, messageOf, succeeded, type TopicId } from '@ottla/base';
import { archiveOf, type KeptPoint, noArchive } from '@ottla/metadata-core';
import { ArchiveCheck } from '../archive/check.ts';
import { isLost } from '../bucket/bucket.ts';
import { type Damage, type PointPartition, readPoint, readPointContent, readPointRecords } from '../bucket/catalog.ts';
import { nonceOf, partitionFolder } from '../bucket/layout.ts';
import type { StorageContext } from '../context.ts';
import { requestAttemptsMax } from '../limits.ts';
import { pointsFolder, type Suspects } from './suspects.ts';

interface Assessment {
  readonly damage: Damage | undefined;
  /** The first loss of each complete point, by id; undefined if it has none. */
  readonly points: ReadonlyMap<number, string | undefined>;
  /** Whether a new point would have records that the newest one lacks. */
  readonly needsPoint: boolean;
}

/**
 * Reads the suspects again, and returns the damage of each point. It forgets the suspects of folders in which nothing is lost, and empties
 * damaged archives so that they are uploaded again. A tiered archive may have the only copy of its records, so it is never emptied. Its
 * leader learns of the loss from the cluster's next claim on the bucket, and uploads again what it still has.
 */
export async function assessDamage(context: StorageContext, suspects: Suspects): Promise<Assessment> {
  const complete = context.metadata.image().bucket.points.filter(({ isComplete }) => isComplete);
  const search = new LossSearch(context, suspects);
  const points = new Map<number, string | undefined>();
  for (const point of complete)
    points.set(point.id, suspects.byFolder.size === 0 ? undefined : await search.inPoint(point));
  // A loss that new points will have too.
  let lasting: string | undefined;
  let hasEmptied = false;
  for (const folder of [...suspects.byFolder.keys()].filter((one) => one !== pointsFolder)) {
    const [, id, index] = folder.split('/');
    const topicId = id as TopicId;
    const partition = Number(index);
    const { manifest, startOffset, firstOffset, endOffset } = archiveOf(context.metadata.image(), topicId, partition);
    const loss = await search.inPartition({
      topicId,
      partition,
      manifest,
      startOffset: Math.max(startOffset, firstOffset),
      endOffset,
    });
    if (loss === undefined) continue;
    if (await emptyArchive(context, topicId, partition)) hasEmptied = true;
    else lasting ??= loss;
  }
  for (const folder of suspects.byFolder.keys()) if (!search.losses.has(folder)) suspects.byFolder.delete(folder);
  const needsPoint = hasEmptied || (lasting === undefined && [...points.values()].at(-1) !== undefined);
  return { damage: damageOf(search.losses, lasting), points, needsPoint };
}

function damageOf(losses: ReadonlyMap<string, string>, lasting: string | undefined): Damage | undefined {
  const [first] = losses.values();
  if (first === undefined) return undefined;
  const partitions = losses.size - Number(losses.has(pointsFolder));
  const effect =
    lasting === undefined
      ? 'earlier backup points lack them, and new ones are whole'
      : 'new backup points lack these records too, unless the leader still has them and uploads them again';
  const sentence = `objects of ${partitions === 0 ? 'a backup point' : counted(partitions, 'partition')} are missing or damaged, such as ${lasting ?? first}; ${effect}; check that no lifecycle rule deletes them`;
  return { partitions, sentence, spoilsPoints: lasting !== undefined };
}

/** Its methods resolve with the words for the first loss, or with undefined. */
class LossSearch {
  /** One loss of each folder that has any. */
  readonly losses = new Map<string, string>();
  readonly #context: StorageContext;
  readonly #suspects: Suspects;
  readonly #checks = new Map<string, ArchiveCheck>();

  constructor(context: StorageContext, suspects: Suspects) {
    this.#context = context;
    this.#suspects = suspects;
  }

  async inPoint({ id, snapshot }: KeptPoint): Promise<string | undefined> {
    const { bucket } = this.#context;
    try {
      const losses: (string | undefined)[] = [];
      for (const part of (await readPointContent(bucket, snapshot)).partitions)
        losses.push(await this.inPartition(part));
      if (this.#suspects.byFolder.get(pointsFolder)?.has(id) === true)
        await readPointRecords(bucket, await readPoint(bucket, id));
      return losses.find((loss) => loss !== undefined);
    } catch (error) {
      if (!isLost(error)) throw error;
      this.#suspects.add(pointsFolder, [id]);
      this.losses.set(pointsFolder, `the metadata of point ${id} (${messageOf(error)})`);
      return this.losses.get(pointsFolder);
    }
  }

  async inPartition(part: PointPartition): Promise<string | undefined> {
    const { bucket, metadata } = this.#context;
    const folder = partitionFolder(part.topicId, part.partition);
    const nonces = this.#suspects.byFolder.get(folder);
    if (nonces === undefined || part.manifest === '') return undefined;
    const reads = (name: string, kind: string): boolean => kind === 'pages' || nonces.has(nonceOf(name));
    const check = this.#checks.get(folder) ?? new ArchiveCheck({ bucket, folder }, { reads, stopsAtFirstLoss: true });
    this.#checks.set(folder, check);
    const [loss] = await check.losses(part.manifest, part);
    if (loss === undefined) return undefined;
    // Moves it to the end of the set. Only the last suspects are reported to the leader, which needs those of its current archive.
    nonces.delete(nonceOf(loss.key));
    nonces.add(nonceOf(loss.key));
    const topic = metadata.image().topics.get(part.topicId as TopicId)?.name ?? 'a deleted topic';
    const words = `offsets ${loss.startOffset} to ${loss.endOffset - 1} of partition ${part.partition} of ${topic} (${loss.reason})`;
    this.losses.set(folder, words);
    return words;
  }
}

/**
 * Commits an empty archive, unless it is tiered. It uses the next version, as an upload in flight does, so only one of the two succeeds.
 */
async function emptyArchive({ metadata }: StorageContext, topicId: TopicId, partition: number): Promise<boolean> {
  for (let attempt = 0; attempt < requestAttemptsMax; attempt += 1) {
    const image = metadata.image();
    const { isTiered, era, version } = archiveOf(image, topicId, partition);
    const state = image.topics.get(topicId)?.partitions[partition];
    if (isTiered || state === undefined) return false;
    const { leader: brokerId, leaderEpoch } = state;
    const pointer = { ...noArchive, era, version: version + 1 };
    const result = await metadata.submit({ kind: 'changeArchive', topicId, partition, brokerId, leaderEpoch, pointer });
    if (result.kind === 'committed' && succeeded(result.reply.outcome)) return true;
  }
  return false;
}
