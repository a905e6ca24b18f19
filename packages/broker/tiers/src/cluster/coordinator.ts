/**
 * Schedules the work on the bucket that one broker does for the whole cluster:
 *
 * - A claim each minute: the object that shows which cluster owns the bucket.
 * - A backup point in each `backup.interval.ms`.
 * - Sweeps, which delete unused objects, and proofs, which read the points to find damage. The `Inspector` runs both.
 *
 * Claims, points and the start of a sweep each commit to the bucket's state in the metadata, so only one of them runs at a time. A sweep
 * that started during a point could delete that point's uploads. Once started, it runs beside the next points, whose objects it leaves alone.
 *
 * A cluster may be a clone, started from disk snapshots while the original still runs. So a new process waits two intervals for its first
 * claim. The original renews its claim within one, and the clone finds that claim before it has written its own.
 */
import { type BrokerId, backoffMs, chanceOf, expiryMs, messageOf } from '@ottla/base';
import { bucketFeature, hasCapability, isActive, type MetadataImage, whyNoBackupPoints } from '@ottla/metadata-core';
import type { DescribeOwnStorageResponse } from '@ottla/rpc';
import type { StorageContext } from '../context.ts';
import { keptPoints } from '../core/points.ts';
import { claimIntervalMs, failurePauseMsMax, failurePauseMsMin } from '../limits.ts';
import { Inspector } from './inspector.ts';
import { changeBucket, type Ownership } from './ownership.ts';
import { takePoint } from './take-point.ts';

/** The broker that claims the bucket, takes the points and sweeps. Two may do so for a moment; the commits of one then fail. */
export function coordinatorOf({ brokers }: MetadataImage): BrokerId | undefined {
  const able = [...brokers.values()].filter(
    (one) => isActive(one) && one.features.some(({ name }) => name === bucketFeature),
  );
  return able.map(({ id }) => id).sort((left, right) => left - right)[0];
}

export class Coordinator {
  #backupProblem: string | undefined;
  /** A new one each time this broker becomes the coordinator, because another broker may have found other damage in between. */
  #inspector: Inspector | undefined;
  readonly #context: StorageContext;
  readonly #ownership: Ownership;
  #isBusy = false;
  #isSweeping = false;
  #isPointRequested = false;
  #failures = 0;
  #retryAtMs = 0;
  /** How long the last point took. */
  #pointDurationMs = 0;
  /** The last claim in the metadata, and when the next is due. `isInherited`: it was there already when this process started. */
  #lastClaim: { readonly number: number; readonly nextAtMs: number; readonly isInherited: boolean } | undefined;
  /** The start of the last sweep, or else of this process. A clone that has won the bucket so deletes nothing for a whole interval. */
  #sweptAtMs: number;

  constructor(context: StorageContext, ownership: Ownership) {
    this.#context = context;
    this.#ownership = ownership;
    this.#sweptAtMs = context.clock.monotonicMs();
  }

  get problems(): Omit<DescribeOwnStorageResponse, 'problem' | 'partitions'> {
    const isOn = this.#isCoordinator;
    return {
      backupProblem:
        (isOn && this.#context.config().backupEnable ? (this.#ownership.whyNotOwner ?? this.#backupProblem) : '') ?? '',
      ...this.#sweepProblem,
      damage: isOn && this.#ownership.damage?.spoilsPoints === true ? this.#ownership.damage.sentence : '',
    };
  }

  /** The most urgent problem with the objects in the bucket. `ottla doctor` chooses its advice by the code. */
  get #sweepProblem(): Pick<DescribeOwnStorageResponse, 'sweepProblem' | 'sweepProblemCode'> {
    const isOn = this.#isCoordinator;
    const candidates = [
      ['other', isOn ? this.#inspector?.problem : undefined],
      ['damage', isOn ? this.#ownership.damage?.sentence : undefined],
      ['lifecycleRule', this.#context.bucket.expiryProblem],
      ['contested', isOn ? this.#inspector?.whyNoDeletions : undefined],
    ] as const;
    const [sweepProblemCode, sweepProblem = ''] = candidates.find(([, sentence]) => sentence !== undefined) ?? [];
    return { sweepProblem, sweepProblemCode };
  }

  /** The partitions with missing or damaged objects. */
  get damagedPartitions(): number {
    return this.#isCoordinator ? (this.#ownership.damage?.partitions ?? 0) : 0;
  }

  /** Returns an id that only points from after this call exceed. */
  requestPoint(): number {
    const afterId = this.#context.metadata.image().bucket.version + (this.#isBusy ? 1 : 0);
    this.#isPointRequested = true;
    this.#retryAtMs = 0;
    return afterId;
  }

  /** Starts the most urgent work that is due, if none is running. */
  runDueWork(): void {
    const { metadata, clock } = this.#context;
    const image = metadata.image();
    const nowMs = clock.monotonicMs();
    const isClaimDue = this.#isClaimDue();
    if (!this.#isCoordinator || !hasCapability(image, 'remoteStorage')) {
      this.#inspector = undefined;
      return;
    }
    const inspector = (this.#inspector ??= this.#newInspector());
    const isOwner = this.#ownership.whyNotOwner === undefined;
    if (isOwner) void inspector.proveNext();
    // No sweep starts while the clock may be wrong.
    const maySweep = !this.#isSweeping && expiryMs(clock) > -Infinity;
    const isSweepDue = maySweep && nowMs - this.#sweptAtMs >= this.#context.config().sweepIntervalMs;
    if (this.#isBusy || nowMs < this.#retryAtMs) return;
    if (this.#ownership.status === 'unclaimed') void this.#run(() => this.#claim().then(() => undefined));
    else if (isOwner && isSweepDue) void this.#run(() => this.#beginSweep(inspector));
    else if (isOwner && (isClaimDue || (this.#ownership.hasNewDamage && this.#lastClaim?.isInherited === false)))
      void this.#run(() => this.#claim().then(() => undefined));
    else if (isOwner && this.#isPointDue) void this.#run(() => this.#takePoint());
    else if (isOwner && inspector.hasFindings) void this.#run(() => this.#storeFindings(inspector));
  }

  /**
   * Commits which points were found whole or damaged. A claim does that, and also tells a restore the id of the newest point. But the first
   * claim of a process must not come early, in case this cluster is a clone, so until then only the metadata is changed.
   */
  async #storeFindings(inspector: Inspector): Promise<void> {
    const before = this.#context.metadata.image().bucket;
    const points = before.points.map((point) => inspector.withFinding(point));
    if (this.#lastClaim?.isInherited === false) await this.#claim();
    else await changeBucket(this.#context, before, { ...before, version: before.version + 1, points });
  }

  #newInspector(): Inspector {
    const inspector: Inspector = new Inspector(this.#context, {
      ownership: this.#ownership,
      isCurrent: () => this.#inspector === inspector && this.#isCoordinator,
      requestPoint: () => void (this.#isPointRequested = true),
    });
    void inspector.findObjection();
    return inspector;
  }

  #isClaimDue(): boolean {
    const { claim: number } = this.#context.metadata.image().bucket;
    const nowMs = this.#context.clock.monotonicMs();
    if (this.#lastClaim?.number !== number)
      this.#lastClaim = {
        number,
        isInherited: this.#lastClaim === undefined,
        nextAtMs: nowMs + claimIntervalMs * (this.#lastClaim ? 1 : 2),
      };
    return nowMs >= this.#lastClaim.nextAtMs;
  }

  get #isCoordinator(): boolean {
    return !this.#context.bucket.isClosed && coordinatorOf(this.#context.metadata.image()) === this.#context.nodeId;
  }

  /** The next point must be complete before the newest one is as old as the interval. */
  get #isPointDue(): boolean {
    const { metadata, clock } = this.#context;
    const { backupEnable, backupIntervalMs } = this.#context.config();
    const { points, era } = metadata.image().bucket;
    const newest = points.findLast(({ isComplete, id }) => isComplete && id > era);
    const periodMs = Math.max(0.25 * backupIntervalMs, 0.8 * backupIntervalMs - 2 * this.#pointDurationMs);
    return (
      backupEnable &&
      whyNoBackupPoints(metadata.image().standby) === undefined &&
      (this.#isPointRequested || Math.abs(clock.wallMs() - (newest?.takenAtMs ?? -Infinity)) >= periodMs)
    );
  }

  async #run(work: () => Promise<void>): Promise<void> {
    const { clock, problems, bucket } = this.#context;
    this.#isBusy = true;
    try {
      await work();
      this.#failures = 0;
    } catch (error) {
      const maxMs = Math.min(failurePauseMsMax, this.#context.config().backupIntervalMs / 4);
      const pauseMs = backoffMs(
        { firstMs: failurePauseMsMin, maxMs },
        this.#failures + 1,
        chanceOf(this.#context.randomness),
      );
      this.#retryAtMs = clock.monotonicMs() + pauseMs;
      this.#failures += 1;
      // Single failures are normal, for example when a leader changes.
      if (this.#failures > 2 && !bucket.isClosed)
        problems.warn('coordinator', 'remote.coordinator.failed', { reason: messageOf(error) });
    }
    this.#isBusy = false;
  }

  #claim(): Promise<MetadataImage> {
    void this.#inspector?.findObjection();
    return this.#ownership.claim(({ points }) =>
      keptPoints(points, expiryMs(this.#context.clock), this.#context.config()).map(
        (point) => this.#inspector?.withFinding(point) ?? point,
      ),
    );
  }

  async #beginSweep(inspector: Inspector): Promise<void> {
    const image = await this.#claim();
    this.#isSweeping = true;
    this.#sweptAtMs = this.#context.clock.monotonicMs();
    void inspector.sweep(image).then(() => (this.#isSweeping = false));
  }

  async #takePoint(): Promise<void> {
    const context = this.#context;
    const beganMs = context.clock.monotonicMs();
    const wasRequested = this.#isPointRequested;
    const reportObstacle = (problem: string | undefined): void => void (this.#backupProblem = problem);
    const isWanted = (): boolean => this.#isCoordinator && context.config().backupEnable;
    this.#isPointRequested = false;
    try {
      const { id } = await takePoint({
        context,
        ownership: this.#ownership,
        isWanted,
        reportObstacle,
        isClaimDue: () => this.#isClaimDue(),
      });
      this.#pointDurationMs = context.clock.monotonicMs() - beganMs;
      reportObstacle(undefined);
      context.logger.info('backup.point.complete', { id, ms: Math.round(this.#pointDurationMs) });
    } catch (error) {
      this.#isPointRequested ||= wasRequested;
      reportObstacle(messageOf(error));
      throw error;
    }
  }
}
