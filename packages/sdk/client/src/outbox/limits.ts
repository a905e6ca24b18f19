/** The bounds of the outbox, each with its effect. */

/** Rows that the relay publishes in one transaction. The remaining rows follow immediately in the next transaction. */
export const batchRowsMax = 1_000;

/** Total size of the rows in one batch. The batch ends with the row that exceeds this size. */
export const batchBytesMax: number = 8 * 1024 * 1024;

/** Milliseconds between two polls while rows are expected. A row waits half as long on average. */
export const busyPollMs = 20;

/** After a batch of so many rows, the relay pauses this long. Most of its work is for each batch, and it shares the application's thread. */
export const steadyLoad = { rows: 8, pollMs: 60 };

/** Milliseconds after the last row for which the relay polls at `busyPollMs`. Then it backs off to `pollInterval`. */
export const busyMs = 1_000;

/** Milliseconds between two polls while an open transaction has rows. The relay does not back off until its end. */
export const commitPollMs = 100;

/** Milliseconds between two checks whether such a transaction is still open. */
export const commitCheckMs = 1_000;

/** Milliseconds between two attempts of one process to wake the relay. It is below `busyMs`, so the relay stays awake in between. */
export const wakeUpPauseMs = 500;

/** Milliseconds that `add` waits for the pool when its transaction is on an unexpected server. Then only the database's name must match. */
export const databaseCheckMsMax = 1_000;

/**
 * Milliseconds that the relay waits for one SQL statement, or for one request to the cluster. Then the relay releases
 * its lock and restarts.
 */
export const stepMsMax = 15_000;

/** Milliseconds after which a relay whose records cannot be sent checks that their topics still exist. */
export const stalledSendMs = 250;

/** The pauses of a relay after failures. */
export const restartPauses = { firstMs: 100, maxMs: 5_000 };

/** A rejected row is retried after a delay equal to its age, kept within these bounds. */
export const retrySeconds = { least: 5, most: 300 };

/** Milliseconds between two checks of the table for `ottla doctor` and the metrics. */
export const checkMs = 5_000;

/** An empty table is checked only once in so many `pollInterval`s, and never by a process with `relay: false`. */
export const idleCheckPolls = 20;

/** Seconds from which a row counts as waiting. Reporting younger ones would change the metadata at each check. */
export const lateSeconds = 5;

/** Seconds from which a waiting row causes a warning in each process, and a row of another cluster counts as abandoned. */
export const stuckSeconds = 30;

/** Milliseconds that `client.outbox` waits for the cluster. Then it resolves anyway, because rows can be added without it. */
export const firstContactMsMax = 3_000;

/**
 * Milliseconds that `close` waits for committed rows to be published. Any remaining rows stay in the table for the next
 * relay.
 */
export const drainMsMax = 5_000;

/** Queues, and other topics, that a relay keeps prepared. Above: it prepares them again. */
export const destinationsMax = 200;

/** Characters of an error that are stored in a row or a report. The rest is cut off. */
export const errorLengthMax = 1_000;

/** Milliseconds before a running process creates dropped tables again. `pg_restore --clean` would fail if it found them. */
export const recreateMs = 10_000;

/** Milliseconds that `flush` waits by default, and that a lookup waits for the row of its job. Then the call rejects. */
export const flushMsDefault = 30_000;

/** The latest `customId`s that a process remembers of its rows. For older ones, only `result` reads the table. */
export const addedIdsMax = 10_000;

/** Milliseconds that `result` waits for the database, for an id that this process has not added there. Then it asks only the cluster. */
export const lookupMsMax = 3_000;

/** Bytes that a batch adds to its only record, and to each header of it, at most. */
export const overheadBytes = { batch: 100, header: 10 };

/** The `max.message.bytes` that the relay assumes if it may not read that config. Larger rows get a transaction each. */
export const assumedMessageBytesMax: number = 1024 * 1024;
