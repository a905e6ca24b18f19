/**
 * The committed image and its publishers. For each group of committed entries it decodes the records, replays them into a
 * new image, and passes the delta to the publishers.
 */
import type { BrokerId, MetadataOffset } from '@ottla/base';
import {
  checksumAfter,
  checksumOfImage,
  decodeRecords,
  deltaBetween,
  emptyImage,
  followReplayed,
  isActive,
  type MetadataImage,
  type MetadataPublisher,
  type MetadataRecord,
  RecordFormatError,
  type ReplayedStep,
  type RevisionChanges,
  replayAll,
  replayFollowing,
} from '@ottla/metadata-core';
import { ChecksumHistory } from '../comparison/checksum-history.ts';
import { MetadataLogError } from '../log/metadata-log-error.ts';
import type { CommittedEntry, LogSnapshot } from '../log/replicated-log.ts';

export class CommittedState {
  readonly checksums: ChecksumHistory = new ChecksumHistory();
  /** Called before a delta with the brokers that were or may have been active meanwhile. A delta can span many entries, and hide that. */
  onServed: (ids: readonly BrokerId[]) => void = () => undefined;
  /** The replayed steps of entries that this node has proposed, until they are committed. */
  readonly #replayed = new WeakMap<Uint8Array, readonly ReplayedStep[]>();
  #image: MetadataImage = emptyImage;
  #position = 0 as MetadataOffset;
  readonly #publishers = new Set<MetadataPublisher>();

  get image(): MetadataImage {
    return this.#image;
  }

  get position(): MetadataOffset {
    return this.#position;
  }

  /** Stores the result of a replay, so that a leader does not replay its own entries again when they are committed. */
  keepReplayed(bytes: Uint8Array, steps: readonly ReplayedStep[]): void {
    this.#replayed.set(bytes, steps);
  }

  /** Calls the publisher with the whole image, then with every change. Returns a function that ends the subscription. */
  subscribe(publisher: MetadataPublisher): () => void {
    publisher(deltaBetween(emptyImage, this.#image), this.#image, this.#position);
    return this.follow(publisher);
  }

  /** Like `subscribe`, but without the current image. */
  follow(publisher: MetadataPublisher): () => void {
    const own: MetadataPublisher = (delta, image, position) => publisher(delta, image, position);
    this.#publishers.add(own);
    return () => this.#publishers.delete(own);
  }

  /** Replaces the image by that of a snapshot, and restarts the checksums from it. */
  install(snapshot: LogSnapshot): void {
    let image = emptyImage;
    let last: MetadataRecord | undefined;
    for (const piece of snapshot.pieces) {
      const records = decoded(piece, snapshot.position);
      image = replayAll(image, records);
      last = records.at(-1);
    }
    const checksum = last?.kind === 'checksumReached' ? last.checksum : checksumOfImage(image);
    this.checksums.restart({ position: snapshot.position, checksum });
    this.onServed([...image.brokers.keys()]);
    this.#publish(image, snapshot.position);
  }

  /** Whether every record of these pieces of a snapshot can be read. */
  isReadable(pieces: readonly Uint8Array[]): boolean {
    try {
      for (const piece of pieces) decodeRecords(piece);
      return true;
    } catch (error) {
      if (error instanceof RecordFormatError) return false;
      throw error;
    }
  }

  /** Applies committed entries. Returns the number of their records. */
  apply(entries: readonly CommittedEntry[]): number {
    let image = this.#image;
    let position = this.#position;
    const revisions: RevisionChanges[] = [];
    let count = 0;
    for (const entry of entries) {
      const { after, records } = this.#replay(image, entry, revisions);
      if (after.brokers !== image.brokers)
        this.onServed([...after.brokers.values()].filter(isActive).map(({ id }) => id));
      const checksum = checksumAfter(this.checksums.latest.checksum, entry.bytes, image, after);
      image = after;
      count += records;
      position = (entry.position + 1) as MetadataOffset;
      this.checksums.add({ position, checksum });
    }
    this.#publish(image, position, revisions);
    return count;
  }

  #replay(
    image: MetadataImage,
    entry: CommittedEntry,
    revisions: RevisionChanges[],
  ): { readonly after: MetadataImage; readonly records: number } {
    const steps = this.#replayed.get(entry.bytes);
    // The log retains the bytes, so the weak map would keep the steps for a long time.
    this.#replayed.delete(entry.bytes);
    const isFollowed = this.#publishers.size > 0;
    if (steps?.[0]?.before === image) {
      if (isFollowed) for (const step of steps) followReplayed(step, revisions);
      const records = steps.reduce((sum, step) => sum + step.records.length, 0);
      return { after: steps.at(-1)?.after ?? image, records };
    }
    const records = decoded(entry.bytes, entry.position);
    const after = isFollowed ? replayFollowing(image, records, revisions) : replayAll(image, records);
    return { after, records: records.length };
  }

  #publish(image: MetadataImage, position: MetadataOffset, revisions: readonly RevisionChanges[] = []): void {
    const delta = this.#publishers.size === 0 ? undefined : deltaBetween(this.#image, image, revisions);
    this.#image = image;
    this.#position = position;
    if (delta === undefined) return;
    for (const publisher of [...this.#publishers])
      if (this.#publishers.has(publisher)) publisher(delta, image, position);
  }
}

function decoded(bytes: Uint8Array, position: number): ReturnType<typeof decodeRecords> {
  try {
    return decodeRecords(bytes);
  } catch (error) {
    if (!(error instanceof RecordFormatError)) throw error;
    const message = `The metadata log cannot be replayed at position ${position}: ${error.message}`;
    throw new MetadataLogError(error.code, message, { cause: error });
  }
}
