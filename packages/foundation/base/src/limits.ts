/** The bounds of this package, each with its effect. */

/** Distinct repeated problems of one logger. Further ones share one entry, so that clients cannot fill the memory. */
export const faultsTrackedMax = 64;

/**
 * Milliseconds after which a problem that did not occur again counts as solved. The next occurrence is logged as a new
 * problem.
 */
export const faultExpiryMs = 180_000;

/** Tasks that wait for a worker of one pool. The next one is refused as `overloaded`. */
export const workerTasksWaitingMax = 10_000;
/**
 * Input bytes of the tasks that wait for a worker of one pool. Beyond it, the next task is refused as `overloaded`,
 * unless it is the only one.
 */
export const workerTaskBytesWaitingMax: number = 256 * 1024 * 1024;

/** Milliseconds of a turn of the event loop for all background work together. Further steps wait for the next turn. */
export const backgroundSliceMs = 0.5;

/** On a busy node the slice is this share of the time that other work took in the last turn, so that the background does not starve. */
export const backgroundShare = 0.25;

/** Steps in one slice. This bound also holds in virtual time, where steps take no time. */
export const backgroundStepsPerTurnMax = 64;

/** Label combinations of one metric. Beyond it, new combinations are counted under `overflow` in all labels. */
export const metricSeriesMax = 1000;

/** The time that a node may take to start or restart. Until then, waiting for it is logged as `info`, and afterwards as a warning. */
export const restartGraceMs = 60_000;

/** The same for a connection or a request that is retried while a leader changes. */
export const retryGraceMs = 10_000;

/** The tasks of a shared timer that run in one turn of the event loop. The others follow in the next turns, so requests pass between them. */
export const sharedTimerTasksPerTurnMax = 100;

/** The number of different warnings whose repetitions the default logger suppresses. With one more, it forgets them all. */
export const warningsRememberedMax = 1_000;
