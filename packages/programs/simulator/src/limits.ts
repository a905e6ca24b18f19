/** The limits of the simulator, each with its effect. */

/** Lines of the timeline that are kept for a report. Older ones remain only in the hash. */
export const timelineLinesKept = 4000;

/** Lines of the timeline in the report about a failed seed. */
export const reportedLines = 60;

/** Violations of one run that are kept. The others are only counted. */
export const violationsMax = 50;

/** Milliseconds after the end of all faults in which every producer must get an acknowledgement. Above: a violation. */
export const recoverWithinMs = 30_000;

/** Milliseconds in which a new client must have read everything from the beginning. Above: a violation. */
export const finalReadWithinMs = 120_000;

/** Milliseconds between two checks whether all clients get responses again. */
export const recoveryCheckMs = 50;

/** Milliseconds in which clients finish operations in flight before the final read. The others remain unknown. */
export const drainMs = 1000;

/** Milliseconds for a start or a clean stop of the node without faults. Above: a violation. */
export const startWithinMs = 30_000;

/** Acknowledged records that a run must have, so that an idle run is a violation. */
export const acknowledgedRecordsMin = 50;

/** Polled records that a run must have, without the final reads. */
export const polledRecordsMin = 50;

/** Batches that an idempotent producer has in flight. This is the window in which the broker detects duplicates. */
export const batchesInFlightMax = 5;

/** Milliseconds between two checks of the internal state of the node. */
export const sampleEveryMs = 40;

/** Milliseconds that a client waits for a response. Then it considers the connection broken. */
export const responseWithinMs = 2500;

/** Milliseconds that a client waits for a connection. */
export const connectWithinMs = 500;

/** The number of seeds in which a planted bug must be found. */
export const seedsToFindPlant = 200;

/** States that the search for a linearization of one part of a history may store. Above: undecided. */
export const statesPerSearchMax = 200_000;

/** For each early round of that search: how many writes that no client has seen it may assume between two responses. The last round has no limit. */
export const guessesPerGapMax: readonly number[] = [1, 2];

/** Milliseconds for the first start of a metadata cluster. Above: a violation. */
export const metadataStartWithinMs = 20_000;

/**
 * Milliseconds after the end of all faults in which every client of the metadata must get responses, and all nodes must
 * have the same state.
 */
export const metadataRecoverWithinMs = 60_000;

/** Calls with a response that a history of the metadata must have. Clients continue until then, within a time limit. */
export const metadataCallsMin = 1_000;

/** The whole image is hashed and compared at every nth position. At the others only its counts are compared. */
export const hashEveryPositions = 16;

/**
 * The highest factor by which the clock of a node is too fast or too slow. Sessions may expire too early or too late by
 * the same factor.
 */
export const clockRateMax = 1.02;

/**
 * Milliseconds after the end of all faults in which all replicas of a cluster must be in sync, and every producer must
 * get an acknowledgement.
 */
export const clusterRecoverWithinMs = 60_000;

/** Milliseconds without a heartbeat after which a member of a group loses its partitions. */
export const groupSessionMs = 1000;

/** Milliseconds in which the members of a group must join again. Then the group continues without the others. */
export const groupRebalanceMs = 1500;

/** Milliseconds that a member of a group sometimes does nothing. Then it has lost its partitions and does not know it. */
export const groupPauseMs = 3000;

/** The probability of such a pause at each step of a member. */
export const groupPauseChance = 0.004;

/** Milliseconds between two checks of the state of all nodes in a cluster. Some violations last only as long as one request. */
export const clusterSampleEveryMs = 5;

/** The number of seeds in which a planted bug of the cluster must be found. */
export const clusterSeedsToFindPlant = 40;

/** Milliseconds after which a coordinator aborts an open transaction of the workload. */
export const transactionTimeoutMs = 4000;

/** Milliseconds without faults for which one transaction may block readers. Above: a violation. */
export const blockedMsMax: number = transactionTimeoutMs + 10_000;

/** Milliseconds by which a call of a transaction, or its copy, is delayed at most. Several transactions fit into them. */
export const lateCallMsMax = 5000;

/** Attempts of one call of a transaction. Then the producer gives the transaction up. */
export const transactionAttemptsMax = 12;
/** Virtual milliseconds that the check of a schema takes. */
export const schemaCheckMs = 5;
/** Virtual milliseconds after which a client of the schema registry gives up a request. */
export const schemaRequestMsMax = 2_000;

/** `disk.hang.timeout.ms` in runs with hung disks. It is shorter than many of their hangs. */
export const diskHangTimeoutMs = 2000;
/** Milliseconds in which a healthy cluster must replace a broker whose disk hangs. */
export const hungDiskReplacedWithinMs = 20_000;

/** A leader whose volume was full has handed its failed logs over this long after the volume has room again. */
export const fullVolumeHandOverMs = 10_000;

/** A seed of a campaign that has no result after this much real time counts as a hang, and its process is killed. */
export const campaignHangMs = 300_000;

/** A campaign prints its progress this often. */
export const campaignProgressMs = 30_000;

/** A campaign replaces a process after this many seeds, so that what the runs leave behind cannot fill its heap. */
export const campaignSeedsPerProcess = 5_000;

/** A campaign keeps this much of the last output of a failed process. */
export const campaignOutputCharsMax = 2_000;

/** About the real time of one seed of the scenario `scale`. */
export const scaleSeedMs = 720_000;
