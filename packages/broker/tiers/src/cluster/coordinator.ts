import { type BrokerId, backoffMs, chanceOf, expiryMs, messageOf } from '@ottla/base';
import { bucketFeature, hasCapability, isActive, type MetadataImage, whyNoBackupPoints } from '@ottla/metadata-core';
import type { StorageContext } from '../context.ts';
import { keptPoints } from '../core/points.ts';
import { claimIntervalMs, failurePauseMsMax, failurePauseMsMin } from '../limits.ts';
import { Inspector } from './inspector.ts';
import { changeBucket, type Ownership } from './ownership.ts';
import { takePoint } from './take-point.ts';

/** The broker that claims the bucket, takes the points and sweeps. Two may do so for a moment; their commits then refuse each other. */
export function coordinatorOf({ brokers }: MetadataImage): BrokerId | undefined {
  const able = [...brokers.values()].filter(
    (one) => isActive(one) && one.features.some(({ name }) => name === bucketFeature),
  );
  return able.map(({ id }) => id).sort((left, right) => left - right)[0];
}

/** The work that one broker does for the cluster. A sweep never begins during a point, but it runs beside the next ones. */
export class Coordinator {
  #backupProblem: string | undefined;
  /** Each time as the coordinator has its own, because another node may have newer findings in between. */
  #inspector: Inspector | undefined;
  readonly #context: StorageContext;
  readonly #ownership: Ownership;
  #isBusy = false;
  #isSweeping = false;
  #isPointRequested = false;
  #failures = 0;
  #retryAtMs = 0;
  #pointMs = 0;
  /** A copy of a running cluster waits longer for its first claim than the original for its next one. */
  #claimed: { readonly number: number; readonly nextAtMs: number; readonly isFirst: boolean } | undefined;
  /** Or when the process began, so that a copy which has won the claim is noticed before it deletes anything. */
  #sweptAtMs: number;

  constructor(context: StorageContext, ownership: Ownership) {
    this.#context = context;
    this.#ownership = ownership;
    this.#sweptAtMs = context.clock.monotonicMs();
  }

  get problems(): { readonly backupProblem: string; readonly sweepProblem: string; readonly damage: string } {
    const isOn = this.#isCoordinator;
    return {
      backupProblem:
        (isOn && this.#context.config().backupEnable ? (this.#ownership.whyNotOwner ?? this.#backupProblem) : '') ?? '',
      sweepProblem:
        (isOn
          ? (this.#inspector?.problem ??
            this.#ownership.damage?.sentence ??
            this.#context.bucket.expiryProblem ??
            this.#inspector?.whyNoDeletions)
          : this.#context.bucket.expiryProblem) ?? '',
      damage: isOn && this.#ownership.damage?.spoilsPoints === true ? this.#ownership.damage.sentence : '',
    };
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

  look(): void {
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
    const maySweep = !this.#isSweeping && expiryMs(clock) > -Infinity;
    const isSweepDue = maySweep && nowMs - this.#sweptAtMs >= this.#context.config().sweepIntervalMs;
    if (this.#isBusy || nowMs < this.#retryAtMs) return;
    if (this.#ownership.verdict === 'unclaimed') void this.#run(() => this.#claim().then(() => undefined));
    else if (isOwner && isSweepDue) void this.#run(() => this.#beginSweep(inspector));
    else if (isOwner && (isClaimDue || (this.#ownership.hasNewDamage && this.#claimed?.isFirst === false)))
      void this.#run(() => this.#claim().then(() => undefined));
    else if (isOwner && this.#isPointDue) void this.#run(() => this.#takePoint());
    else if (isOwner && inspector.hasFindings) void this.#run(() => this.#storeFindings(inspector));
  }

  /** The claim also tells a restore the id of the newest point. The first claim of a process waits for its time, in case this is a copy. */
  async #storeFindings(inspector: Inspector): Promise<void> {
    const before = this.#context.metadata.image().bucket;
    const points = before.points.map((point) => inspector.withFinding(point));
    if (this.#claimed?.isFirst === false) await this.#claim();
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
    if (this.#claimed?.number !== number)
      this.#claimed = {
        number,
        isFirst: this.#claimed === undefined,
        nextAtMs: nowMs + claimIntervalMs * (this.#claimed ? 1 : 2),
      };
    return nowMs >= this.#claimed.nextAtMs;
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
    const periodMs = Math.max(0.25 * backupIntervalMs, 0.8 * backupIntervalMs - 2 * this.#pointMs);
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
    const [beganMs, wasRequested] = [context.clock.monotonicMs(), this.#isPointRequested];
    const waitsFor = (problem: string | undefined): void => void (this.#backupProblem = problem);
    const isWanted = (): boolean => this.#isCoordinator && context.config().backupEnable;
    this.#isPointRequested = false;
    try {
      const { id } = await takePoint({
        context,
        ownership: this.#ownership,
        isWanted,
        waitsFor,
        isClaimDue: () => this.#isClaimDue(),
      });
      this.#pointMs = context.clock.monotonicMs() - beganMs;
      waitsFor(undefined);
      context.logger.info('backup.point.complete', { id, ms: Math.round(this.#pointMs) });
    } catch (error) {
      this.#isPointRequested ||= wasRequested;
      waitsFor(messageOf(error));
      throw error;
    }
  }
}
