/** Takes a backup point just before a restore replaces a topic. A restore from that point undoes the replacement. */
import type { TopicId } from '@ottla/base';
import type { KeptPoint, SealedEnds } from '@ottla/metadata-core';
import { peerBackupService } from '@ottla/rpc';
import { coordinatorOf } from '../cluster/coordinator.ts';
import { changeBucket } from '../cluster/ownership.ts';
import type { StorageContext } from '../context.ts';
import {
  restoreCheckWaitMs,
  undoPointHoldMsMin,
  undoPointIdleMsMax,
  undoPointPollMs,
  undoPointProblemMsMax,
} from '../limits.ts';

/** It works only during the requests of a client, so an interrupted command leaves nothing running. */
export class UndoPoint {
  readonly #context: StorageContext;
  /** Points with an id above `afterId` have the topic as it was when this was set, or later. */
  #wanted: { readonly topicId: TopicId; readonly afterId: number } | undefined;
  #sealId: string | undefined;
  #requestedAtMs = -Infinity;
  #polledAtMs = -Infinity;
  #failingSinceMs: number | undefined;

  constructor(context: StorageContext) {
    this.#context = context;
  }

  /**
   * Resolves with the complete and held point, or with undefined if the client must ask again. Throws if no point can be taken.
   * `sealed` comes from `TopicSeals.during`, and is undefined below the feature level of seals.
   */
  async poll(topicId: TopicId, sourcePointId: number, sealed?: SealedEnds | string): Promise<KeptPoint | undefined> {
    const { clock } = this.#context;
    // After Ctrl-C and a repeated command, the earlier point would lack the records that were written in between.
    if (this.#wanted?.topicId !== topicId || clock.monotonicMs() - this.#polledAtMs > undoPointIdleMsMax)
      this.#wanted = undefined;
    if (typeof sealed === 'object' && sealed.sealId !== this.#sealId) {
      this.#sealId = sealed.sealId;
      this.#wanted = undefined;
    }
    const problem = typeof sealed === 'string' ? sealed : await this.#request(topicId);
    let point: KeptPoint | undefined;
    if (typeof sealed === 'string') await this.#context.bucket.pause(undoPointPollMs);
    else point = await this.#heldPoint();
    this.#polledAtMs = clock.monotonicMs();
    this.#failingSinceMs = problem === '' ? undefined : (this.#failingSinceMs ?? this.#polledAtMs);
    if (point !== undefined || this.#polledAtMs - (this.#failingSinceMs ?? Infinity) < undoPointProblemMsMax)
      return point;
    throw new Error(
      `No point of the present can be taken, so the replacement could not be undone: ${problem}. No topic was changed. To replace the topic anyway, add --point ${sourcePointId} --no-undo.`,
    );
  }

  /** Resolves with the reason why points fail, or with an empty text. The request is repeated, because the coordinator may restart. */
  async #request(topicId: TopicId): Promise<string> {
    const { metadata, peers, clock } = this.#context;
    const silent = 'the node that takes backup points does not answer';
    const id = coordinatorOf(metadata.image());
    if (id === undefined) return silent;
    if (this.#wanted === undefined || clock.monotonicMs() - this.#requestedAtMs > undoPointIdleMsMax) {
      const response = await peers.call(id, peerBackupService.scheduleBackupPoint, {});
      if (response === undefined) return silent;
      this.#wanted ??= { topicId, afterId: response.afterId };
      this.#requestedAtMs = clock.monotonicMs();
    }
    return (
      (await peers.call(id, peerBackupService.describeOwnStorage, { withPartitions: false }))?.backupProblem ?? silent
    );
  }

  /** The point gets no name. Named points stay until they are released, so a nightly replacement would keep erased records for ever. */
  async #heldPoint(): Promise<KeptPoint | undefined> {
    const { metadata, clock, bucket } = this.#context;
    const afterId = this.#wanted?.afterId ?? Infinity;
    for (let waitedMs = 0; waitedMs < restoreCheckWaitMs; waitedMs += undoPointPollMs) {
      const point = metadata.image().bucket.points.findLast(({ id, isComplete }) => isComplete && id > afterId);
      const holdMs = Math.max(undoPointHoldMsMin, this.#context.config().backupRetentionMs);
      const heldUntilMs = Math.min(latestDateMs, Math.floor(clock.wallMs()) + holdMs);
      if (point !== undefined && (await holdPoint(this.#context, point.id, heldUntilMs)))
        return { ...point, heldUntilMs };
      await bucket.pause(undoPointPollMs);
    }
    return undefined;
  }
}

/** `backup.retention.ms` may be larger than any `Date`. */
const latestDateMs = 8.64e15;

/** Sets or ends the hold of a point. False if the coordinator has changed the points meanwhile. */
export function holdPoint(context: StorageContext, id: number, heldUntilMs: number | undefined): Promise<boolean> {
  const before = context.metadata.image().bucket;
  const points = before.points.map((point) => (point.id === id ? { ...point, heldUntilMs } : point));
  return changeBucket(context, before, { ...before, version: before.version + 1, points }).then(
    () => true,
    () => false,
  );
}
