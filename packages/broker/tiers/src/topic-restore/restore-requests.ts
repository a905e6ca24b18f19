import { ErrorCode, messageOf, succeeded, type TopicId } from '@ottla/base';
import {
  hasCapability,
  isRestoring,
  type KeptPoint,
  levelProblem,
  noMetadataLeader,
  type SealedEnds,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { RestoreTopicRequest, RestoreTopicResponse } from '@ottla/rpc';
import type { StorageContext } from '../context.ts';
import { pointHoldMs, restoreChecksMax, restoreCheckWaitMs } from '../limits.ts';
import { commandNow, type PreparedRestore, prepareRestore } from './begin-restore.ts';
import { SourceCheck } from './source-check.ts';
import type { TopicSeals } from './topic-seals.ts';
import { holdPoint, UndoPoint } from './undo-point.ts';

interface Preparation {
  readonly check: SourceCheck;
  readonly undoPoint: UndoPoint;
  /** Undefined if the restore was begun before. */
  readonly result: Promise<PreparedRestore | undefined>;
}

interface TakenUndoPoint {
  readonly point: KeptPoint;
  readonly sealed: SealedEnds | undefined;
}

/**
 * Serves the requests to restore a topic. The check of a point may take hours, so it runs on while the client repeats its request. Only
 * a request commits the restore: after Ctrl-C during the check, no topic is replaced.
 */
export class RestoreRequests {
  readonly #context: StorageContext;
  readonly #seals: TopicSeals;
  /** By the JSON of the request. At most `restoreChecksMax`. */
  readonly #preparations = new Map<string, Preparation>();

  constructor(context: StorageContext, seals: TopicSeals) {
    this.#seals = seals;
    this.#context = context;
  }

  /** A repeated request finds the topic of the first one, and changes nothing. Never rejects. */
  async handle(request: RestoreTopicRequest): Promise<Submitted<RestoreTopicResponse>> {
    const { metadata } = this.#context;
    const problem = (await metadata.caughtUp()) ? levelProblem(metadata.image(), 'topicRestores') : noMetadataLeader;
    if (problem !== undefined) return failure(problem);
    const key = this.#keyOf(request);
    const response = await this.#respond(key, request).catch((error: unknown) =>
      failure(ErrorCode.INVALID_REQUEST, messageOf(error)),
    );
    if (!response.ok || !response.reply.checking) this.#preparations.delete(key);
    return response;
  }

  /** The key in `#preparations`. A request that names the point which this node has chosen for it keeps its earlier key. */
  #keyOf(request: RestoreTopicRequest): string {
    const withoutPoint = JSON.stringify({ ...request, point: '' });
    const check = this.#preparations.get(withoutPoint)?.check;
    return check?.isAbandoned === false && String(check.pointId) === request.point
      ? withoutPoint
      : JSON.stringify(request);
  }

  async #respond(key: string, request: RestoreTopicRequest): Promise<Submitted<RestoreTopicResponse>> {
    const { metadata, bucket, logger } = this.#context;
    const { check, undoPoint, result } = this.#preparationOf(key, request);
    const prepared = await Promise.race([result, bucket.pause(restoreCheckWaitMs).then(() => 'checking' as const)]);
    const { checkedBytes, allBytes } = check;
    const pending = {
      topicId: '',
      begun: false,
      checking: true,
      checkedBytes,
      allBytes,
      expiredOffsets: 0,
      chosenPointId: 0,
      warnings: [],
    };
    if (prepared === 'checking') {
      await this.#setHold(check.pointId, true);
      return { ok: true, reply: pending };
    }
    const done = (): RestoreTopicResponse => ({
      ...pending,
      checking: false,
      topicId: metadata.image().topicIds.get(request.name) ?? '',
      expiredOffsets: prepared?.expiredOffsets ?? 0,
    });
    const command = prepared && commandNow(metadata.image(), request, prepared);
    if (command === undefined) return { ok: true, reply: done() };
    const { pointId } = command.source;
    const replaced = command.replacedId && metadata.image().topics.get(command.replacedId);
    let kept: TakenUndoPoint | undefined;
    // No client has written to a topic that is still being restored, and no point would have it.
    if (
      replaced !== undefined &&
      !isRestoring(replaced) &&
      !request.skipUndoPoint &&
      this.#context.config().backupEnable
    ) {
      // Each new point lets an earlier one expire, which must not be the source.
      if (await this.#setHold(pointId, true)) kept = await this.#takeUndoPoint(undoPoint, replaced.id, pointId);
      else await bucket.pause(restoreCheckWaitMs);
      if (kept === undefined) return { ok: true, reply: { ...pending, chosenPointId: pointId } };
      logger.info('topic.restore.undo_point', { topic: request.name, point: kept.point.id });
    }
    const submitted = await metadata.submit({ ...command, ...(kept?.sealed && { sealed: kept.sealed }) });
    const submitOutcome = submitted.kind === 'committed' ? submitted.reply.outcome : submitted.outcome;
    if (!succeeded(submitOutcome)) return failure(submitOutcome);
    await this.#setHold(pointId, false);
    return { ok: true, reply: { ...done(), begun: true, ...safeguardsOf(kept, prepared) } };
  }

  /** Takes the undo point of the topic that is to be replaced. Undefined if it is not complete yet, and the client must ask again. */
  #takeUndoPoint(undoPoint: UndoPoint, topicId: TopicId, sourcePointId: number): Promise<TakenUndoPoint | undefined> {
    const poll = async (sealed?: SealedEnds | string): Promise<TakenUndoPoint | undefined> => {
      const point = await undoPoint.poll(topicId, sourcePointId, sealed);
      return point === undefined || typeof sealed === 'string' ? undefined : { point, sealed };
    };
    return hasCapability(this.#context.metadata.image(), 'topicSeals') ? this.#seals.during(topicId, poll) : poll();
  }

  #preparationOf(key: string, request: RestoreTopicRequest): Preparation {
    for (const [other, { check }] of this.#preparations) if (check.isAbandoned) this.#preparations.delete(other);
    const known = this.#preparations.get(key);
    known?.check.noteRequest();
    if (known !== undefined) return known;
    if (this.#preparations.size === restoreChecksMax)
      throw new Error(`This node checks the points of ${restoreChecksMax} restores. Try again when one has begun.`);
    const check = new SourceCheck(this.#context);
    const preparation = {
      check,
      undoPoint: new UndoPoint(this.#context),
      result: prepareRestore(this.#context, request, check),
    };
    this.#preparations.set(key, preparation);
    return preparation;
  }

  /**
   * Holds or releases the source point, which could otherwise expire during the check. Once a restore has begun, the metadata keeps it. The
   * longer hold of an undo point stays. Resolves with false if the commit fails; a hold that is left then expires by itself.
   */
  async #setHold(pointId: number | undefined, isHeld: boolean): Promise<boolean> {
    const nowMs = Math.floor(this.#context.clock.wallMs());
    const point = this.#context.metadata.image().bucket.points.find(({ id }) => id === pointId);
    const leftMs = (point?.heldUntilMs ?? 0) - nowMs;
    if (point === undefined || (isHeld ? leftMs > pointHoldMs / 2 : leftMs <= 0 || leftMs > pointHoldMs)) return true;
    return holdPoint(this.#context, point.id, isHeld ? nowMs + pointHoldMs : undefined);
  }
}

function safeguardsOf(
  present: TakenUndoPoint | undefined,
  prepared: PreparedRestore | undefined,
): Pick<RestoreTopicResponse, 'undoPoint' | 'pausedRetention' | 'warnings'> {
  const kept = present?.point;
  const pause = prepared?.pause;
  const warnings = [...(prepared?.warnings ?? [])];
  if (present !== undefined && present.sealed === undefined)
    warnings.push(
      `below feature level 11, producers do not wait for a replacement. If any were running, their records between point ${present.point.id} and the replacement are lost, also after an undo`,
    );
  const configs = Object.entries(pause?.configs ?? {}).map(([name, value]) => ({ name, value }));
  return {
    warnings,
    ...(kept && { undoPoint: { id: kept.id, takenAtMs: kept.takenAtMs, keptUntilMs: kept.heldUntilMs ?? 0 } }),
    ...(pause && { pausedRetention: { retentionMs: pause.retentionMs, configs } }),
  };
}
