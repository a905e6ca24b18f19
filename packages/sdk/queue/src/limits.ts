/** The bounds of queues and workers. */

export { delayMsMax } from '@ottla/client-core';

/**
 * Milliseconds for which `add` and the queue's setup are retried after retriable errors, unless `addTimeout` is set.
 * Then the promise rejects.
 */
export const addMsDefault = 30_000;
/** Milliseconds after which a queue whose jobs cannot be sent checks that its topic still exists. */
export const stalledAddMs = 1_000;
/** Jobs of a partition that all workers hold at once, unless the group or the nodes set `share.partition.max.record.locks`. Additional ones wait. */
export const activeJobsMax = 100_000;
/** Milliseconds for which handlers may block the event loop. Then the worker sends its outcomes and renewals before it begins another one. */
export const blockingMsMax = 100;
/** Jobs that a worker prefetches beyond its concurrency. It prefetches about as many as it starts within `prefetchMs`. */
export const prefetchedJobsMax = 1_000;
/** Milliseconds of work that a worker holds in advance. */
export const prefetchMs = 50;
/** Milliseconds after which a prefetched job that has not started goes back to the queue, without using an attempt. */
export const unbegunMsMax = 250;
/** Milliseconds between two checks of a worker's locks. */
export const lockCheckMs = 100;
/** Milliseconds between two requests for the leaders of the topic: usually, and while a node does not respond. */
export const leaderCheckMs = { usual: 5_000, failing: 250 } as const;
/** Milliseconds without a confirmation after which a node may have lost its partitions. */
export const confirmationMsMax = 1_000;
/** Started jobs of a partition without a confirmed outcome that a worker remembers. Above, a lost delivery of an older job uses an attempt. */
export const unsettledJobsMax = 10_000;
/** Milliseconds for which a batch waits for more jobs: by default, and at most in a worker that closes when its queue is empty. */
export const batchWaitMs = 100;
/** Milliseconds for which a batch waits if other jobs wait for its end. That is enough to add the jobs of other partitions that have just arrived. */
export const blockingBatchWaitMs = 2;
/** Milliseconds between two checks whether the queue of an idle worker is empty, and for which these may fail before `untilEmpty` rejects. */
export const emptyCheckMs = { every: 100, failing: 30_000 } as const;
/** Milliseconds before its time limit at which `untilEmpty` aborts the running handlers, to return their jobs. */
export const timeLimitMarginMs = 1_000;
/** Outcomes in one message. Further ones are sent in the next. */
export const outcomesPerMessageMax = 2_000;
/** Milliseconds that `close` waits: for handlers by default, for the last confirmations at most, and for these beyond its timeout. */
export const closeMs = { handlers: 30_000, confirmations: 10_000, grace: 500 } as const;
/** A lock is renewed after this share of its duration, and at least these milliseconds. That is within the first half of its grace period. */
export const renewalAfter = { share: 0.05, msMin: 250 } as const;
/** Bytes of a job's `customId`. Above: `InvalidOptionError`. */
export const customIdBytesMax = 256;
/** Characters of the JSON of a result or progress. Above: the job completes without its result, and `progress` throws. */
export const jobValueCharsMax = 65_536;
/** Characters of results and errors at which a message takes no further outcome. */
export const messageCharsMax = 200_000;
/** Characters of unconfirmed results and errors at which a worker stops starting jobs, until nearly all are confirmed. */
export const unconfirmedCharsMax = 4_000_000;
/** Milliseconds of the time limit of an attempt, or of a wait for a result. Above: `InvalidOptionError`. */
export const timeoutMsMax: number = 24 * 86_400_000;
/** Milliseconds for which a queue relies on the number of its partitions, to choose the partition of a job by its id and to read events. */
export const partitionCountAgeMsMax = 10_000;
/** Milliseconds after which `result` looks its job up again. A drain, a reset and retention end jobs without an event. */
export const resultCheckMs = 10_000;
/** Milliseconds for which a handler may go on after its timeout. Then the worker warns. */
export const abortedHandlerMsMax = 1_000;
/** Ids of jobs whose partition a queue remembers, to warn if an id goes to two partitions. Then it forgets them all. */
export const cachedIdPartitionsMax = 1_000;
/** Jobs of a partition that one call of `requeue` moves, and that it moves at once. The next call moves further ones. */
export const requeuedJobs = { countMax: 100_000, atOnce: 16 } as const;
/** Milliseconds before its due time from which `requeue` leaves a job alone. Such a job soon frees the disk by itself. */
export const requeueMarginMs = 600_000;
/** Milliseconds for which a worker postpones a job whose codec module it cannot load. That uses no attempt. */
export const missingCodecDelayMs = 5_000;
/** Calls of `onCompleted` that may run beyond a worker's concurrency. Above, it starts no job until some have ended. */
export const completionCallsMax = 100;
/** Bytes of the JSON of a step's result, a signal's value or a child's result. Above, a handler that reads the result fails, unless that is a string, and `signal` rejects. */
export const stepValueBytesMax = 900_000;
/** Characters of the strings above `stepValueBytesMax` that the steps and children of one job return. Above, the job fails permanently. */
export const longStringsCharsMax = 256_000_000;
/** Characters of the name of a step or a signal, and of a signal's id. Above, the job fails permanently, and `signal` rejects. */
export const stepNameCharsMax = 256;
/** The journal of one job. A step has one entry for each attempt, and a wait up to three. Above, the job fails permanently at its next step. */
export const journalMax: Readonly<Record<'entries' | 'chars', number>> = { entries: 20_000, chars: 64_000_000 };
/** Characters of the signals and the results of children of one job. Above, the job fails permanently. */
export const inboxCharsMax = 256_000_000;
/** Jobs in one call of `children`, and names in one call of `waitFor`. Above, the job fails permanently. */
export const awaitedMax: Readonly<Record<'children' | 'signals', number>> = { children: 10_000, signals: 100 };
/** The default of `maxStalls` in a queue with steps. A run that lasts for weeks meets many deployments. */
export const stepStallsDefault = 25;
/**
 * Milliseconds after which a waiting job checks for messages that have not woken it. A parent checks after as long as it has waited, within
 * these bounds. While one of its steps runs, a job cannot be woken, and checks after `whileRunning`.
 */
export const inboxCheckMs = { min: 10_000, max: 3_600_000, whileRunning: 1_000 } as const;
/** Milliseconds for which a worker postpones a job with steps: if its journal is out of reach or has changed, and if its version is newer. */
export const stepPostponementMs = { journal: 200, version: 5_000 } as const;
/** Milliseconds for which a job waits for an aborted step: after its handler has ended, and before it cleans up. Then it leaves the step behind. */
export const abortedStepMsMax = { ended: 5_000, cancelled: 30_000 } as const;
/** Milliseconds until the journal lists a running step, and between two checks for a cancellation with `cleanUp` while a step runs. */
export const runningStepCheckMs = { listing: 1_000, cancellation: 5_000 } as const;
/** Signals and children that a waiting job lists each time that it is postponed. With more, it lists only those that are new. */
export const parkedSubjectsMax = 20;
/** Characters with which a list of jobs names the first wait of a job with steps. The rest is cut. */
export const waitWordsCharsMax = 80;
/** Children of one job that a cancellation handles at once, and jobs with steps that `drain` or `promote` does. The others follow. */
export const cancelledAtOnceMax = 50;
/** Milliseconds between two deletions of the journals of jobs that their topic has deleted. */
export const journalSweepMs = 3_600_000;

/** Milliseconds for which a journal keeps its entries after it or its queue's topic was replaced, so that the other one can be restored too. */
export const replacedJournalKeptMs: number = 7 * 24 * 3_600_000;

/** The list of the parts that a stored result lacks. With a longer one, the whole result counts as lost. */
export const lostPartsCharsMax = 20_000;
