import { ErrorCode, messageOf, outcome, succeeded } from '@ottla/base';
import { levelProblem } from '@ottla/metadata-core';
import type { Submitted } from '@ottla/partitions';
import type { RestoreTopicRequest, RestoreTopicResponse } from '@ottla/rpc';
import { changeBucket } from '../cluster/ownership.ts';
import type { StorageContext } from '../context.ts';
import { pointHoldMs, restoreChecksMax, restoreCheckWaitMs } from '../limits.ts';
import { commandNow, type PreparedRestore, prepareRestore } from './begin-restore.ts';
import { SourceCheck } from './source-check.ts';

interface Preparation {
  readonly check: SourceCheck;
  /** Undefined if the restore was begun before. */
  readonly result: Promise<PreparedRestore | undefined>;
}

/**
 * Serves the requests to restore a topic. The check of a point may take hours, so it runs on while the client repeats its request. Only
 * a request commits the restore: after Ctrl-C during the check, no topic is replaced.
 */
export class RestoreRequests {
  readonly #context: StorageContext;
  /** By the JSON of the request. At most `restoreChecksMax`. */
  readonly #preparations = new Map<string, Preparation>();

  constructor(context: StorageContext) {
    this.#context = context;
  }

  /** A repeated request finds the topic of the first one, and changes nothing. Never rejects. */
  async handle(request: RestoreTopicRequest): Promise<Submitted<RestoreTopicResponse>> {
    const { metadata } = this.#context;
    const problem = (await metadata.caughtUp())
      ? levelProblem(metadata.image(), 'topicRestores')
      : outcome(ErrorCode.REQUEST_TIMED_OUT, 'The metadata has no leader.');
    if (problem !== undefined) return { ok: false, outcome: problem };
    const key = JSON.stringify(request);
    const response = await this.#respond(key, request).catch(
      (error: unknown): Submitted<never> => ({
        ok: false,
        outcome: outcome(ErrorCode.INVALID_REQUEST, messageOf(error)),
      }),
    );
    if (!response.ok || !response.reply.checking) this.#preparations.delete(key);
    return response;
  }

  async #respond(key: string, request: RestoreTopicRequest): Promise<Submitted<RestoreTopicResponse>> {
    const { metadata, bucket } = this.#context;
    const { check, result } = this.#preparationOf(key, request);
    const prepared = await Promise.race([result, bucket.pause(restoreCheckWaitMs).then(() => 'checking' as const)]);
    const { checkedBytes, allBytes } = check;
    const reply = {
      topicId: '',
      begun: false,
      checking: prepared === 'checking',
      checkedBytes,
      allBytes,
      expiredOffsets: 0,
    };
    if (prepared === 'checking') {
      await this.#setHold(check.pointId, true);
      return { ok: true, reply };
    }
    const command = prepared && commandNow(metadata.image(), request, prepared);
    if (command !== undefined) {
      const submitted = await metadata.submit(command);
      const verdict = submitted.kind === 'committed' ? submitted.reply.outcome : submitted.outcome;
      if (!succeeded(verdict)) return { ok: false, outcome: verdict };
      await this.#setHold(check.pointId, false);
    }
    const topicId = metadata.image().topicIds.get(request.name) ?? '';
    return {
      ok: true,
      reply: { ...reply, topicId, begun: command !== undefined, expiredOffsets: prepared?.expiredOffsets ?? 0 },
    };
  }

  #preparationOf(key: string, request: RestoreTopicRequest): Preparation {
    for (const [other, { check }] of this.#preparations) if (check.isAbandoned) this.#preparations.delete(other);
    const known = this.#preparations.get(key);
    known?.check.noteRequest();
    if (known !== undefined) return known;
    if (this.#preparations.size === restoreChecksMax)
      throw new Error(`This node checks the points of ${restoreChecksMax} restores. Try again when one has begun.`);
    const check = new SourceCheck(this.#context);
    const preparation = { check, result: prepareRestore(this.#context, request, check) };
    this.#preparations.set(key, preparation);
    return preparation;
  }

  /** The last point with a deleted topic may expire within minutes. Once a restore has begun, the metadata keeps its point anyway. */
  async #setHold(pointId: number | undefined, isHeld: boolean): Promise<void> {
    const before = this.#context.metadata.image().bucket;
    const nowMs = Math.floor(this.#context.clock.wallMs());
    const point = before.points.find(({ id }) => id === pointId);
    const leftMs = (point?.heldUntilMs ?? 0) - nowMs;
    if (point === undefined || (isHeld ? leftMs > pointHoldMs / 2 : leftMs <= 0)) return;
    const heldUntilMs = isHeld ? nowMs + pointHoldMs : undefined;
    const points = before.points.map((one) => (one === point ? { ...one, heldUntilMs } : one));
    // If the coordinator has changed the points meanwhile, the next request tries again. A hold that stays ends by its time.
    await changeBucket(this.#context, before, { ...before, version: before.version + 1, points }).catch(
      () => undefined,
    );
  }
}
