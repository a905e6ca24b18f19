/** The limits of the connector API. */

/** The longest delay of one timer in Node. Longer delays end after this time. */
export const timerMsMax = 2_147_483_647;

/**
 * The maximum number of records in one `put`, unless the sink sets another limit. Additional records are passed in
 * later calls.
 */
export const sinkBatchRecordsDefault = 2_000;

/** The time that a harness waits for a condition. It then throws. */
export const harnessWaitMsMax = 60_000;
/** A task keeps this many warnings. Further ones are only logged, and a last one reports that. */
export const warningsMax = 1_000;
/** This many further warnings wait for room in that list. Then they are forgotten, and the note about them stays until a restart. */
export const surplusWarningsMax = 20_000;
