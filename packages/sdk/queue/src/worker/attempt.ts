/** One attempt at a job, from its bytes to its verdict. */
import { counted, describeLoss, readJson, writeJson, writeJsonReporting } from '@ottla/base';
import {
  type ClientPlatform,
  ClosedError,
  detach,
  durationOption,
  InvalidStateError,
  isRejection,
  postponementMsOf,
  RejectJobError,
  reasonOf,
  SerializationError,
  stackOf,
  TimedOutError,
  warnOnce,
  within,
} from '@ottla/client-core';
import type { BatchRecord } from '@ottla/record-batch';
import { type WorkState, WorkVerdict } from '@ottla/rpc';
import { CheckpointSaves, unsavedError } from '../delivery/checkpoint-saves.ts';
import { type HeldJob, hasOneAttempt, hasTooManyStalls } from '../delivery/held-job.ts';
import { isLocked } from '../delivery/job-phase.ts';
import type { OutcomeDetails } from '../delivery/outcome.ts';
import { abortedHandlerMsMax, delayMsMax, jobValueCharsMax, timeoutMsMax } from '../limits.ts';
import type { WorkOptions } from '../options/options.ts';
import { type AnyTopic, deserialize, loadSchemas } from '../records/job-codec.ts';
import { backoffMsOf, jobHeaders, numberIn } from '../records/job-headers.ts';

/** The worker, as its attempts see it. */
export interface AttemptHost {
  readonly platform: ClientPlatform;
  readonly topic: AnyTopic;
  /** Infinity: none. */
  readonly timeoutMs: number;
  readonly handler: (job: HeldJob) => unknown;
  readonly backoffStrategy: WorkOptions<unknown, unknown>['backoffStrategy'];
  /** Sends the outcome, unless the job has one. */
  finish(job: HeldJob, verdict: WorkVerdict, details?: OutcomeDetails): void;
  /** By the newest response of a node. The group may have begun to keep results while the handler ran. */
  keepsResults(): boolean;
  /** The handler still runs after its timeout. */
  timedOut(job: HeldJob, handling: Promise<unknown>): void;
  /** Sends a progress or a checkpoint. */
  send(job: HeldJob, verdict: WorkVerdict, details: OutcomeDetails): void;
  /** Stores the outcome of a child where its parent checks for it. */
  tellParent(job: HeldJob, failure: string | undefined): Promise<void>;
  reportStall(job: HeldJob): void;
  report(error: unknown, job: HeldJob | undefined): void;
}

/** The result of a `backoffStrategy` that fails the job for good, as in BullMQ. */
const noRetry = -1;
const needsLevel = 'needs feature level 10; raise it with "ottla cluster upgrade --execute"';

/** Never rejects. Without schemas the handler begins during this call, so the worker sees how long it blocks. */
export function runAttempt(host: AttemptHost, job: HeldJob): Promise<void> {
  return job.headers[jobHeaders.parent] === undefined ? runHandler(host, job) : runChild(host, job);
}

/** A child tells its parent before it ends. If its worker dies in between, the child runs again, and tells it once more. */
async function runChild(host: AttemptHost, job: HeldJob): Promise<void> {
  let ending = undefined as
    | { readonly verdict: WorkVerdict; readonly details?: OutcomeDetails | undefined }
    | undefined;
  await runHandler({ ...host, finish: (_, verdict, details) => (ending = { verdict, details }) }, job);
  if (ending === undefined) return;
  const { verdict, details } = ending;
  const failure = job.lock.isCancelled === true ? 'it was cancelled' : job.isDead ? (details?.reason ?? '') : undefined;
  if (isLocked(job) && (failure !== undefined || verdict === WorkVerdict.accept))
    await host.tellParent(job, failure).catch((error: unknown) => host.report(error, undefined));
  host.finish(job, verdict, details);
}

async function runHandler(host: AttemptHost, job: HeldJob): Promise<void> {
  const { topic } = host;
  const record = job.lock.record as BatchRecord;
  try {
    const loading = loadSchemas(topic, record);
    if (loading !== undefined) await loading;
    if (!isLocked(job)) return;
    if (job.lock.isCancelled === true) throw job.signal.reason;
    job.key = deserialize(topic, 'key', record);
    job.data = deserialize(topic, 'value', record);
    job.progress = (value) => reportProgress(host, job, value);
    job.saveCheckpoint = (value) => saveCheckpoint(host, job, value);
    if (job.lock.state !== undefined) resume(host, job, job.lock.state);
    const result = await callHandler(host, job);
    if (job.lock.waitMs === undefined) accept(host, job, result);
    else postpone(host, job, job.lock.waitMs);
  } catch (thrown) {
    // A handler that follows its signal throws, and that is no failure.
    if (job.lock.isCancelled === true) host.finish(job, WorkVerdict.release);
    else if (isLocked(job)) fail(host, job, thrown);
  }
}

/** Ends an attempt whose worker closes. `overrun` is set if the attempt was too long for the time limit of `untilEmpty`. */
export function interrupt(host: AttemptHost, job: HeldJob, overrun: Error | undefined): void {
  sendOwnOutcome(host, job);
  // A job that continues from its checkpoint ends after some invocations, however long it is.
  if (overrun !== undefined && job.lock.hasAdvanced !== true && isLocked(job) && job.lock.isCancelled !== true) {
    fail(host, job, overrun);
    job.abort(overrun);
    return;
  }
  if (hasOneAttempt(job) && isLocked(job) && job.lock.isCancelled !== true) {
    const error = new ClosedError(
      'the worker was closed during the only attempt of the job; give it more time to close, or the job more attempts',
    );
    host.finish(job, WorkVerdict.retry, { reason: error.message });
    job.isDead = true;
    host.report(error, job);
    job.abort(error);
    return;
  }
  host.finish(job, job.lock.group.readsOptions ? WorkVerdict.postpone : WorkVerdict.putBack);
  job.abort(new ClosedError('the worker was closed, and the job goes to another one'));
}

/** Sends the outcome that the handler of an interrupted batch has already given the job, if any. */
function sendOwnOutcome(host: AttemptHost, job: HeldJob): void {
  const { ownOutcome, isCancelled } = job.lock;
  if (ownOutcome === undefined || !isLocked(job) || isCancelled === true) return;
  if ('error' in ownOutcome) fail(host, job, ownOutcome.error);
  else accept(host, job, ownOutcome.result);
}

/** Passes on what earlier attempts have left. Throws if no handler may start. */
function resume(host: AttemptHost, job: HeldJob, { checkpoint, hasStalled, stalls }: WorkState): void {
  if (checkpoint !== undefined) job.checkpoint = readJson(checkpoint);
  if (hasStalled) host.reportStall(job);
  if (!hasTooManyStalls(job.lock)) return;
  throw new RejectJobError(
    `the job has stalled ${counted(stalls, 'time')}, and maxStalls is ${job.lock.group.stallsMax}: its worker has crashed, or blocked its event loop for longer than lockDuration`,
  );
}

function accept(host: AttemptHost, job: HeldJob, result: unknown): void {
  const isKept = job.lock.group.keepsResults || host.keepsResults();
  if (result !== undefined && isLocked(job)) job.lock.result = result;
  host.finish(job, WorkVerdict.accept, isKept ? detailsOfResult(host, job, result) : undefined);
}

function callHandler(host: AttemptHost, job: HeldJob): unknown {
  const timeoutMs = numberIn(job.options, jobHeaders.timeoutMs, timeoutMsMax) ?? host.timeoutMs;
  if (timeoutMs === Infinity) return host.handler(job);
  const handling = Promise.resolve(host.handler(job));
  return within(host.platform.timers, timeoutMs, handling, () => {
    const error = new TimedOutError(`the attempt has taken longer than its timeout of ${timeoutMs} ms`);
    const outcome = job.lock.ownOutcome ?? { error };
    job.abort(error);
    warnUnlessEnded(host, job, handling);
    host.timedOut(job, handling);
    if ('error' in outcome) throw outcome.error;
    return outcome.result;
  });
}

/** A handler that ignores its signal delays the next job of its key, or runs beside the next attempt. */
function warnUnlessEnded({ platform, topic }: AttemptHost, job: HeldJob, handling: Promise<unknown>): void {
  detach(
    platform.timers,
    within<unknown>(platform.timers, abortedHandlerMsMax, Promise.allSettled([handling]), () =>
      platform.logger.warn('queue.handler.abandoned', {
        queue: topic.name,
        job: job.id,
        attempt: job.attempt,
        advice: `the handler still runs ${abortedHandlerMsMax} ms after its timeout, so it may run beside the next attempt; pass job.signal to fetch and similar calls`,
      }),
    ),
  );
}

function postpone(host: AttemptHost, job: HeldJob, delayMs: number): void {
  reportExpiry(host, job, delayMs);
  host.finish(job, WorkVerdict.postpone, { delayMs });
}

/** Reports the error, and sends the outcome that follows from it. */
function fail(host: AttemptHost, job: HeldJob, thrown: unknown): void {
  const postponedMs = postponementMsOf(thrown);
  if (postponedMs !== undefined && job.lock.group.readsOptions) {
    postpone(host, job, postponedMs);
    return;
  }
  const error =
    postponedMs === undefined
      ? thrown
      : new InvalidStateError(`the attempt counts, because RetryLaterError ${needsLevel}`);
  const delayMs =
    postponedMs ??
    backoffMsOf(job.options, job.attempt, () => host.platform.randomness.uint32() / 2 ** 32) ??
    strategyMsOf(host, job, error);
  const isFinal = isRejection(error) || delayMs === noRetry;
  job.isDead = isFinal || job.isLastAttempt;
  host.report(error, job);
  if (delayMs !== undefined && !job.isDead) reportExpiry(host, job, delayMs);
  host.finish(job, isFinal ? WorkVerdict.reject : WorkVerdict.retry, {
    reason: reasonOf(error),
    stack: stackOf(error),
    delayMs: isFinal ? undefined : delayMs,
  });
}

/** Undefined if the backoff of the queue applies. A faulty strategy must not keep the failure from being stored. */
function strategyMsOf(host: AttemptHost, job: HeldJob, error: unknown): number | undefined {
  const { backoffStrategy } = host;
  if (backoffStrategy === undefined || job.isLastAttempt || isRejection(error)) return undefined;
  try {
    const delay = backoffStrategy(job.attempt, error, job);
    if (delay === undefined || delay === noRetry) return delay;
    // A formula with jitter gives fractions, and an exponential one soon exceeds the longest delay.
    const clamped = typeof delay === 'number' ? Math.max(0, Math.min(Math.ceil(delay), delayMsMax)) : delay;
    if (typeof delay === 'number' && (delay < 0 || delay > delayMsMax))
      warnOnce(host.platform.logger, 'queue.backoff.clamped', host.topic.name, () => ({
        queue: host.topic.name,
        job: job.id,
        advice: `backoffStrategy has returned ${delay}, so the job waits ${clamped} ms; return 0 to ${delayMsMax} (366 days), or -1 for no retry`,
      }));
    return durationOption('its result', clamped, 0, delayMsMax);
  } catch (cause) {
    const message = `backoffStrategy has failed, so job ${job.id} waits for the backoff of its queue: ${reasonOf(cause)}`;
    host.report(new InvalidStateError(message, { cause }), undefined);
    return undefined;
  }
}

/** The job still waits, so it runs if the operator follows the advice in time. */
function reportExpiry(host: AttemptHost, job: HeldJob, delayMs: number): void {
  const { retentionMs = Infinity } = job.lock.group;
  if (host.platform.clock.wallMs() + delayMs < job.timestamp + retentionMs) return;
  const { name } = host.topic;
  const message = `job ${job.id} may be lost: it waits for ${delayMs} ms, and topic ${name} deletes records after ${retentionMs} ms. Keep it with "ottla config set topic ${name} retention.keep.unfinished=true"`;
  host.report(new InvalidStateError(message), job);
}

/** The work is done, so a result that cannot be kept must not make it run again. */
function detailsOfResult(host: AttemptHost, job: HeldJob, result: unknown): OutcomeDetails {
  try {
    return unlessLossy(host, job, 'result', result);
  } catch (error) {
    host.report(error, job);
    return { reason: reasonOf(error) };
  }
}

function reportProgress(host: AttemptHost, job: HeldJob, value: unknown): void {
  if (!job.lock.group.readsOptions) throw new InvalidStateError(`progress ${needsLevel}`);
  const { value: json = 'null', reason } = unlessLossy(host, job, 'progress', value);
  if (reason !== undefined || !isLocked(job) || json === job.lock.progress) return;
  job.lock.progress = json;
  host.send(job, WorkVerdict.renew, { value: json });
}

async function saveCheckpoint(host: AttemptHost, job: HeldJob, value: unknown): Promise<void> {
  const { lock } = job;
  const json = jsonOf('checkpoint', () => writeJson(value, 'checkpoint')) ?? 'null';
  // After a blocked event loop, the lock may have expired before the worker has noticed it.
  if (!isLocked(job) || host.platform.clock.monotonicMs() >= lock.untilMs)
    throw unsavedError(job.id, 'the attempt has ended or lost its lock, so the handler should stop');
  await new Promise<void>((resolve, reject) => {
    const save = { resolve, reject };
    lock.saves ??= new CheckpointSaves(job.id);
    lock.saves.add(save);
    host.send(job, WorkVerdict.checkpoint, { value: json, save });
  });
  job.checkpoint = readJson(json);
  lock.hasAdvanced = json !== lock.state?.checkpoint;
}

/** A handler may return a `Response` that nobody reads, or report 0 / 0 as its progress. That is no error of each job. */
function unlessLossy(
  host: AttemptHost,
  job: HeldJob,
  what: string,
  value: unknown,
): Pick<OutcomeDetails, 'value' | 'reason'> {
  let loss = undefined as string | undefined;
  const json = jsonOf(what, () => {
    const text = writeJsonReporting(value, (part) => {
      // A handler that returns `Promise.all` of calls without results has no content there. It gets null for each.
      if (part.what !== 'undefined') loss ??= describeLoss(what, part);
    });
    return loss === undefined ? text : undefined;
  });
  if (loss === undefined) return { value: json };
  const reason = `the ${what} of the job is not kept: ${loss}`;
  warnOnce(host.platform.logger, `queue.${what}.not_kept`, host.topic.name, () => ({
    queue: host.topic.name,
    job: job.id,
    advice: `${reason}; if anybody reads it, convert it to plain JSON`,
  }));
  return { reason };
}

function jsonOf(what: string, write: () => string | undefined): string | undefined {
  try {
    const json = write();
    if (json === undefined || json.length <= jobValueCharsMax) return json;
    throw new RangeError(
      `its JSON has ${json.length} characters, and the limit is ${jobValueCharsMax}; store it elsewhere`,
    );
  } catch (cause) {
    throw new SerializationError(`the ${what} of the job is not kept: ${reasonOf(cause)}`, { cause });
  }
}
