/**
 * The rules that each run must keep:
 *
 *   order         The earlier event wins, and a stored order never changes.
 *   attempts      An attempt that has started counts if the step has `attempts`, and a step with an outcome never starts again.
 *   ending        A handler that has ended ends its job, with its result.
 *   signals       An accepted signal is used or reported.
 *   redrive       A redrive repeats the step that has caused the death, or gives a reason.
 *   cancellation  A cancellation reaches the steps and the children, and the job never completes. It stops no call that
 *                 undoes work, and if it may have stopped one, the job dies or reports that.
 *   context       Each attempt runs in the async context of its call.
 *   misuse        A call inside a step is rejected, and the job dies of it or reports it.
 *   delay         Nothing hangs, and nothing is late while a worker is free.
 */
import { isDeepStrictEqual } from 'node:util';
import { JobFailedError } from '../../../src/index.ts';
import type { Recording, Trace } from './on-ottla.ts';
import { callsOf } from './programs.ts';
import { Reference, signalOf } from './reference.ts';
import type { Run } from './scenarios.ts';

type Finding = string | false | undefined;

/** Each finding begins with its rule. */
export async function findingsOf(run: Run, trace: Trace, outages: Recording['outages']): Promise<string[]> {
  if (trace.nestedCalls.length > 0)
    return ofNestedCalls(trace, outages).filter((finding) => typeof finding === 'string');
  const reference = new Reference(run, trace, outages);
  const difference = await reference.run();
  const findings = [...ofReplays(trace), ...ofAttempts(run, trace), ...ofCancellation(run, trace), difference];
  // After a difference, the reference has not reached its end.
  if (difference === undefined) findings.push(...ofEnding(run, trace, reference), ...ofRedrive(trace, reference));
  return findings.filter((finding) => typeof finding === 'string');
}

function ofNestedCalls({ nestedCalls, job, problems, cancel }: Trace, outages: Recording['outages']): Finding[] {
  const isNamed = [job?.error, ...problems].some((message) => message?.includes('it is called inside step'));
  // A worker may be stopped before it has told the queue, and a cancelled job keeps no error.
  const isCutOff = ({ atMs }: Trace['nestedCalls'][number]): boolean =>
    outages.some(({ stoppedMs = -Infinity }) => stoppedMs >= atMs) ||
    (cancel !== undefined && job?.state === 'cancelled');
  return [
    nestedCalls.some(({ isRejected }) => !isRejected) && 'misuse: a call inside a step was not rejected',
    !isNamed &&
      !nestedCalls.every(isCutOff) &&
      `misuse: a step has made a call, and the job is ${job?.state} without a report`,
  ];
}

function ofReplays({ starts }: Trace): Finding[] {
  const texts = starts.map((start) => start.map(({ name, text }) => `${name} = ${text}; `).join(''));
  const longest = texts.reduce((one, other) => (other.length > one.length ? other : one), '');
  return texts.map((text) => !longest.startsWith(text) && `order: one replay has got ${text}and another ${longest}`);
}

function ofAttempts({ program }: Run, trace: Trace): Finding[] {
  return callsOf(program).flatMap((node) => {
    if (node.kind !== 'step') return [];
    const attempts = trace.attempts.filter(({ name }) => name === node.name);
    const handedMs = trace.starts.flat().find(({ name }) => name === node.name)?.atMs ?? Infinity;
    return [
      attempts.length > (node.attempts ?? Infinity) && `attempts: ${node.name} has started ${attempts.length} times`,
      attempts.some(({ startMs }) => startMs > handedMs) && `attempts: ${node.name} has started after its outcome`,
      attempts.some(({ hasScope }) => !hasScope) && `context: ${node.name} has run outside of the context of its call`,
    ];
  });
}

function ofCancellation(run: Run, { cancel, job, attempts, children, starts }: Trace): Finding[] {
  if (cancel === undefined)
    return [job?.state === 'cancelled' && 'cancellation: the job is cancelled, and cancel has returned false'];
  const isCleanUp = run.cancel?.cleanUp === true;
  const handed = starts.flat().filter(({ text }) => text === 'cancelled');
  const untilMs = (isCleanUp ? (handed[0]?.atMs ?? Infinity) : cancel.returnedMs) + 100;
  const attached = callsOf(run.program).filter(
    (node) =>
      node.kind === 'children' &&
      node.detached !== true &&
      (!isCleanUp || handed.some(({ name }) => name === node.name)),
  );
  const escaped = children.find(({ name, endMs }) => endMs > untilMs && attached.some((node) => node.name === name));
  const started = isCleanUp ? undefined : attempts.find(({ startMs }) => startMs > untilMs);
  return [
    job?.state === 'completed' && 'cancellation: the job has completed after its cancellation',
    escaped && `cancellation: a child of ${escaped.name} has ended after the cancellation`,
    started && `cancellation: ${started.name} has started after the cancellation`,
  ];
}

function ofEnding(run: Run, { job, cancel, problems, attempts }: Trace, reference: Reference): Finding[] {
  const { ending, unused, calls, isCleaningUp, stopped, callsAtStop } = reference;
  if (cancel !== undefined && run.cancel?.cleanUp === false) {
    // As in any queue, a cancelled job is active while its code still runs.
    const mayRun = calls.some(
      (node) =>
        node.kind === 'step' &&
        node.ms === Infinity &&
        node.followsSignal !== true &&
        attempts.some(({ name }) => name === node.name),
    );
    return [
      job?.state !== 'cancelled' &&
        !(mayRun && job?.state === 'active') &&
        `cancellation: the cancelled job is ${job?.state}`,
    ];
  }
  // A cancellation waits for a `waitFor` with `cleanUp`. After `closeSignals` that can never end, so it is refused (docs/reference/steps.md).
  const isRefused =
    cancel !== undefined &&
    calls.some(({ kind }) => kind === 'closeSignals') &&
    calls.some(
      (node) =>
        node.kind === 'waitFor' &&
        node.cleanUp === true &&
        node.timeout === undefined &&
        job?.error?.startsWith(`step ${node.name} is refused: it waits without a timeout`) === true,
    );
  if (ending === undefined && isRefused && job?.state === 'dead') return [];
  if (ending === undefined)
    return [job?.state !== 'active' && job?.state !== 'delayed' && `ending: the job is ${job?.state} before its end`];
  let states = 'result' in ending ? ['completed'] : ['dead'];
  // A job dies of another error than its cancellation, such as a failed refund.
  if (cancel !== undefined)
    states = 'result' in ending || ending.thrown instanceof JobFailedError ? ['cancelled'] : ['cancelled', 'dead'];
  if (callsAtStop === calls.length && stopped.some(({ isReaction }) => isReaction)) states = ['dead'];
  if (!states.includes(job?.state ?? '')) return [`ending: the handler has ended, and the job is ${job?.state}`];
  const isReported = problems.length > 0 || job?.state !== 'completed' || !calls.some(({ kind }) => kind === 'waitFor');
  return [
    job?.state === 'cancelled' &&
      stopped.slice(0, 10).some(({ node }) => !problems.some((problem) => problem.includes(node.name))) &&
      'cancellation: it has stopped a call in silence, which may undo work',
    job?.state === 'cancelled' &&
      'result' in ending &&
      !isCleaningUp &&
      problems.length === 0 &&
      'cancellation: the handler has never got it, and the worker has not reported that',
    job?.state === 'completed' &&
      'result' in ending &&
      !isDeepStrictEqual(job.result, ending.result) &&
      `ending: the result is ${JSON.stringify(job.result)}`,
    !isDeepStrictEqual(job?.unusedSignals, unused.map(signalOf)) &&
      `signals: the job has accepted and not used ${JSON.stringify(unused.map(signalOf))}, and lists ${JSON.stringify(job?.unusedSignals)}`,
    unused.length > 0 && !isReported && 'signals: the worker has not reported an unused signal',
  ];
}

function ofRedrive({ job, redrive, cancel }: Trace, { failures: { recent, all }, isCleaningUp }: Reference): Finding[] {
  // Such a job has died of its cancellation, or gets that after the redrive.
  if (cancel !== undefined && (!isCleaningUp || job?.error?.includes('was cancelled with cleanUp') === true)) return [];
  if (redrive === undefined || all.length === 0 || recent.some(({ kind }) => kind !== 'step')) return [];
  if (recent.length > 0)
    return [
      !recent.some(({ name }) => redrive.started.includes(name)) &&
        `redrive: a redrive has not repeated ${recent[0]?.name}`,
    ];
  return [
    all.some(({ name }) => redrive.started.includes(name)) &&
      'redrive: a redrive has repeated a step to which the handler had reacted',
    redrive.job?.state === 'dead' &&
      redrive.job.error === job?.error &&
      'redrive: a redrive has repeated the death without a reason',
  ];
}
