/** The part of the admin client about tiered storage and the backup. */

import { pollUntil } from '@ottla/base';
import {
  type AbortOptions,
  type CallGuard,
  type Connection,
  integerArgument,
  TimedOutError,
  wait,
} from '@ottla/client-core';
import { type BucketUser, type StoredBackupPoint, storageService } from '@ottla/rpc';
import type { AdminContext, Call } from '../context.ts';
import { backupPollMs, backupProblemMsMax } from '../limits.ts';
import {
  type RestoreTopicOptions,
  type RestoreTopicResult,
  restoreTopic,
  type TopicRestore,
  topicRestoreOf,
} from './topic-restore.ts';

/** A recovery point: a state of the whole cluster that `ottla restore` can restore. */
export interface BackupPoint {
  readonly id: number;
  readonly takenAt: Date;
  /** The name under which it is kept until it is released. */
  readonly name?: string | undefined;
  /** When a node last verified this recovery point and found it intact. */
  readonly provedAt?: Date | undefined;
  /**
   * That verification found every object intact at this time or later. It can be earlier than `provedAt`, because an
   * object that earlier recovery points share is read only once.
   */
  readonly readSince?: Date | undefined;
  /** One of its objects that is missing or damaged. */
  readonly damage?: string | undefined;
}

/** A partition as its leader reports it. */
export interface PartitionStorage {
  readonly topic: string;
  readonly partition: number;
  /** Whether the partition uses tiered storage. If false, it is in the bucket only for the backup. */
  readonly tiered: boolean;
  readonly startOffset: number;
  /** The first offset on the disk of the leader. */
  readonly localStartOffset: number;
  readonly uploadedEndOffset: number;
  readonly endOffset: number;
  readonly localBytes: number;
  readonly remoteBytes: number;
  readonly remoteSegments: number;
  /** An estimate of the bytes that are not uploaded. */
  readonly pendingBytes: number;
  /** Why the last upload or download has failed. */
  readonly problem: string | undefined;
}

/** Later versions may add codes. */
export type BucketProblemCode = 'damage' | 'lifecycleRule' | 'contested' | 'other';

export interface StorageDescription {
  /** The bucket's URL. Empty if the responding node has no bucket. */
  readonly url: string;
  readonly backup: {
    readonly enabled: boolean;
    readonly intervalMs: number;
    /** The age of the latest complete recovery point. Undefined if there is none. */
    readonly ageMs: number | undefined;
    /** Why the last attempt to create a recovery point failed, or what it is waiting for. */
    readonly problem: string | undefined;
    /** Describes the records that are also missing from new recovery points, because their objects are lost. */
    readonly damage: string | undefined;
    /** How often a node reads the whole backup again to verify its recovery points. */
    readonly proofIntervalMs?: number | undefined;
    /** Why no node is verifying the backup. */
    readonly whyNoProofs?: string | undefined;
    /** The complete recovery points, newest first. */
    readonly points: readonly BackupPoint[];
  };
  /** The brokers. If a broker cannot use the bucket, `problem` contains the reason. */
  readonly nodes: readonly {
    readonly id: number;
    readonly problem: string | undefined;
    /**
     * The kind of `problem`, for programs. `damage`: objects are missing or damaged. `lifecycleRule`: the provider will delete objects.
     * `contested`: two clusters use the bucket.
     */
    readonly problemCode?: BucketProblemCode | undefined;
  }[];
  /**
   * The tiered partitions, or all partitions if the backup is enabled. Partitions whose leader does not respond are
   * omitted.
   */
  readonly partitions: readonly PartitionStorage[];
  /** The topics that are being restored. */
  readonly restores: readonly TopicRestore[];
}

export interface BackUpOptions {
  /** Cancels the wait. If the recovery point was already requested, the cluster still creates it. */
  readonly signal?: AbortSignal | undefined;
  /** Called with each new reason that the recovery point is delayed. */
  readonly onProblem?: ((problem: string) => void) | undefined;
}

/** Manages tiered storage and the backup. Available as `admin.storage`. */
export class StorageAdmin {
  readonly #guard: CallGuard;
  readonly #call: Call;
  readonly #connection: Connection;

  /** @internal */
  constructor({ guard, call, connection }: AdminContext) {
    this.#guard = guard;
    this.#call = call;
    this.#connection = connection;
  }

  /** The state of tiered storage and of the backup. */
  describe(options?: AbortOptions): Promise<StorageDescription> {
    return this.#guard.read('describe', options, async () => {
      const found = await this.#call(storageService.describeStorage, {}, 'describe the storage');
      const [newest] = found.points;
      return {
        url: found.url,
        backup: {
          enabled: found.backupEnabled,
          intervalMs: found.backupIntervalMs,
          ageMs: newest && Math.max(0, found.timeMs - newest.takenAtMs),
          problem: found.backupProblem || undefined,
          damage: found.backupDamage || undefined,
          proofIntervalMs: found.proofIntervalMs || undefined,
          whyNoProofs: found.whyNoProofs || undefined,
          points: found.points.map(pointOf),
        },
        nodes: found.nodes.map(nodeOf),
        restores: found.restoredTopics.filter(({ finished }) => !finished).map(topicRestoreOf),
        partitions: found.partitions
          .map((one) => ({ ...one, problem: one.problem || undefined }))
          .sort((left, right) => left.topic.localeCompare(right.topic) || left.partition - right.partition),
      };
    });
  }

  /**
   * Creates a recovery point with everything that was acknowledged before the call, and resolves when it is complete.
   * Throws a `TimedOutError` with the reason if the attempts fail for a minute.
   */
  backUp(options: BackUpOptions = {}): Promise<BackupPoint> {
    return this.#guard.run({ method: 'backUp', names: { onProblem: true } }, options, async ({ signal, onProblem }) => {
      const request = (): Promise<{ readonly afterId: number }> =>
        this.#call(storageService.requestBackupPoint, {}, 'request a backup point');
      const { afterId } = await request();
      // The point cannot be complete yet.
      await wait(this.#connection.platform.timers, backupPollMs);
      let reported: string | undefined;
      let failingMs = 0;
      return pollUntil(this.#connection.platform, { intervalMs: backupPollMs }, async (polls) => {
        signal?.throwIfAborted();
        const { points, problem } = (await this.describe()).backup;
        if (points[0] !== undefined && points[0].id > afterId) return points[0];
        if (problem !== undefined && problem !== reported) onProblem?.(problem);
        reported = problem ?? reported;
        failingMs = problem === undefined ? 0 : failingMs + backupPollMs;
        if (failingMs > backupProblemMsMax) throw new TimedOutError(`no backup point was completed: ${problem}`);
        // Repeat the request now and then, because another node may coordinate the backup by now.
        if (polls % 40 === 0) await request();
        return undefined;
      });
    });
  }

  /**
   * Keeps a complete recovery point under a name until it is released, regardless of `backup.retention.ms`. You can
   * pass the name to a restore instead of the id.
   */
  keepPoint(id: number, name: string, options?: AbortOptions): Promise<void> {
    return this.#guard.run('keepPoint', options, async () => {
      await this.#call(storageService.keepBackupPoint, { id: integerArgument('id', id, 1), name }, `keep point ${id}`);
    });
  }

  /**
   * Creates a recovery point and keeps it under a name. If the name is rejected, no point is created, because each new
   * point lets an earlier one expire.
   */
  keepNewPoint(name: string, options: BackUpOptions = {}): Promise<BackupPoint> {
    return this.#guard.run({ method: 'keepNewPoint', names: { onProblem: true } }, options, async (options) => {
      // The id 0 only validates the name.
      await this.#call(storageService.keepBackupPoint, { id: 0, name }, 'keep a new point');
      const point = await this.backUp(options);
      await this.keepPoint(point.id, name);
      return { ...point, name };
    });
  }

  /**
   * Lets a kept recovery point expire like any other. Resolves with its id, or with undefined if no point has this
   * name.
   */
  releasePoint(name: string, options?: AbortOptions): Promise<number | undefined> {
    return this.#guard.run(
      'releasePoint',
      options,
      async () =>
        (await this.#call(storageService.releaseBackupPoint, { name }, `release the point ${name}`)).id || undefined,
    );
  }

  /**
   * Restores one topic from a recovery point, with its offsets and configs, and resolves when clients can use it. The
   * restore continues if this client exits; repeat the call to wait for it again. Deleting the new topic cancels the
   * restore. Throws a `TimedOutError` with the reason if it makes no progress for a minute.
   */
  restoreTopic(topic: string, options: RestoreTopicOptions = {}): Promise<RestoreTopicResult> {
    return this.#guard.run(
      {
        method: 'restoreTopic',
        names: {
          as: true,
          point: true,
          groups: true,
          replace: true,
          undo: true,
          again: true,
          skipLost: true,
          replicationFactor: true,
          configs: true,
          onCheck: true,
          onUndoPoint: true,
          onBegin: true,
          onProgress: true,
        },
      },
      options,
      (options) => restoreTopic(this.#call, this.#connection.platform, topic, options),
    );
  }

  /**
   * Makes this cluster the owner of its bucket, after its metadata was restored from a copy or its URL was changed. Another cluster that uses
   * the bucket loses its objects. Resolves with false if nothing had to be changed.
   */
  takeOver(options?: AbortOptions): Promise<boolean> {
    return this.#guard.run(
      'takeOver',
      options,
      async () => (await this.#call(storageService.takeOverBucket, {}, 'take the bucket over')).changed,
    );
  }
}

function nodeOf({ id, problem, problemCode }: BucketUser): StorageDescription['nodes'][number] {
  if (problem === '') return { id, problem: undefined };
  return { id, problem, problemCode: problemCode as BucketProblemCode };
}

function pointOf({ id, takenAtMs, name, provedAtMs, readSinceMs, damage }: StoredBackupPoint): BackupPoint {
  return {
    id,
    takenAt: new Date(takenAtMs),
    name: name || undefined,
    provedAt: provedAtMs === 0 ? undefined : new Date(provedAtMs),
    readSince: provedAtMs === 0 ? undefined : new Date(readSinceMs),
    damage: damage || undefined,
  };
}
