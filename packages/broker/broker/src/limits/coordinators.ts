/** The bounds of coordinators and of the measurement of consumer groups. */

/** Bytes of a coordinator's log that are replayed before other work gets its turn, unless a batch is larger. */
export const coordinatorReadBytesMax: number = 64 * 1024;
/** Coordinators that load their logs at the same time. The others wait. */
export const coordinatorsLoadedAtOnceMax = 4;
/** Milliseconds that a joining member waits until the coordinator has loaded its log. Above: COORDINATOR_LOAD_IN_PROGRESS, and it retries. */
export const coordinatorLoadWaitMsMax = 5000;
/** Milliseconds until a load reads again if the records at the end of the log are not written yet. */
export const coordinatorReadPauseMs = 10;
/**
 * Milliseconds until a coordinator loads its log again after a failed append or load. Until then its clients get a
 * retriable error.
 */
export const coordinatorReloadMs = 1000;
/** Milliseconds in which the replicas must have the records of a group's request. Above: COORDINATOR_NOT_AVAILABLE, and clients look for another one. */
export const coordinatorCommitMsMax = 5000;
/** Bytes of one batch of a coordinator, unless a single record is larger. Then the next batch begins. */
export const coordinatorBatchBytesMax: number = 1024 * 1024;
/**
 * Partitions of consumer groups whose lag a node measures for its metrics. Groups beyond that are only counted, in
 * `ottla_groups_unmeasured`; `ottla group describe` shows the lag of every group.
 */
export const groupLagPartitionsMax = 1_000;
/** Milliseconds that a scrape waits for the lag of groups. Then it contains the lags of the previous one. */
export const groupLagWaitMs = 1_000;
/** Milliseconds that another node may take to answer for the partitions that it leads. Then their lags are missing. */
export const groupLagCallMs = 500;
/**
 * Milliseconds between a change in a group and the new assignments of its gRPC members. Changes in this time cause one
 * request for each member.
 */
export const groupChangeDelayMs = 10;
