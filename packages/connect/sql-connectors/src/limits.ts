/** The bounds of the SQL connectors. */

/** A source stops reading its connection when the waiting rows have about this size. */
export const batchBytesMax: number = 2 * 1024 * 1024;
/** A `poll` without new rows returns after this time. */
export const quietMsMax = 500;
/** A `poll` that has read only messages without changes waits this long for a change. It is the worker's pause after an empty batch. */
export const changeWaitMsMax = 20;
/** The wait for a logged commit to become visible, before its large values are read. Then its table counts as differing from its topic. */
export const unseenCommitMsMax = 5_000;
/** Then a connection attempt fails. */
export const connectMsMax = 15_000;
/** An idle connection is probed by TCP after this time, so that a vanished server fails the task. */
export const keepAliveMs = 10_000;
/** PostgreSQL gets a status this often, also under back-pressure, because it closes a silent replication connection. */
export const statusIntervalMs = 5_000;
/** The task fails if PostgreSQL has responded to none of this many statuses. */
export const pendingStatusesMax = 36;
/** A start waits this long for the server to release the slot of an earlier task. Then it fails. */
export const slotWaitMsMax = 5_000;
/** A snapshot of MySQL waits this long for its read lock, during which writers wait too. Then the task fails. */
export const lockWaitSecondsMax = 10;
/** A source checks for tables that have come into its patterns at most this often, unless one of them changes. */
export const tableCheckMsMin = 1_000;
/** A running source waits this long for a lock while it reads the catalog, or extends its publication. Then it tries again later. */
export const catalogLockMsMax = 200;
/** A copy waits this long for a locked table of MySQL, and the changes of the others with it. Then it tries again later. */
export const tableLockMsMax = 50;
/** After this many failed reads of the catalog in a row, the task fails. */
export const catalogFailuresMax = 5;
/** After a read of the catalog, the next one waits this many times as long as it took. */
export const catalogRestFactor = 10;
/** One query reads the shapes of this many tables. Changes are published between two of them. */
export const reviewedTablesMax = 250;
/** A source remembers for this many names whether they are captured. Then it matches them again. */
export const filteredNamesMax = 100_000;
/** A table that joins with more rows is copied in chunks, so that the changes of the others do not wait. */
export const joinSnapshotRowsMax = 10_000;
/** A copy that cannot begin, because of a lock or an open transaction, is tried again after this time. */
export const copyRetryMs = 200;
/** A warning names a copy that has waited this long for an open transaction. */
export const silentWriterWaitMsMax = 10_000;
/** After an automatic copy of a table, the next one waits this many times as long as it took. */
export const copyRestFactor = 10;
/** A copy deletes this many keys without asking, however small its table is. */
export const unaskedDeletesMax = 10;
/** A copy that finds too many vanished keys counts them until two counts agree, or this many times. Then it asks. */
export const vanishedCountsMax = 4;
/** A cache of table shapes or plans is emptied at this size. */
export const cachedShapesMax = 2_000;
/** A row without a schema is compared with this many recent shapes. Then its shape is looked up. */
export const recentShapesMax = 4;
/** A sink encodes this many rows. Then the event loop gets a turn, in which the transaction of the last batch sends its next statement. */
export const encodedRowsPerTurn = 500;
/** A sink waits for the commit of a batch with at most these bytes and less than half of `batch.size`. Otherwise it reads on meanwhile. */
export const smallBatchBytesMax: number = 256 * 1024;

/** For this many batches after a full one, a sink assumes a backlog, and reads on during the commit of a small batch too. */
export const batchesOfBacklog = 6;
/** After a `COPY` met an existing key, this many writes to that table use `INSERT … ON CONFLICT` at once. */
export const writesWithoutCopy = 20;
/** A sink with `auto.migrate` waits this long for the lock of a table that it alters. Then the records of that table wait. */
export const alterLockSecondsMax = 1;
/** A write to MySQL is split into statements of at most this many rows. */
export const statementRowsMax = 512;
/** A statement has fewer rows if it would have more parameters than this. The server allows 65,535. */
export const statementParametersMax = 60_000;
/** A statement has fewer rows if it would be larger than this, so that it stays below `max_allowed_packet`. */
export const statementBytesMax: number = 2 * 1024 * 1024;
/** A connection to MySQL closes its oldest prepared statement above this number. */
export const preparedStatementsMax = 200;
/** A transaction of MySQL is held until its commit. A larger one is read twice instead. */
export const heldTransactionBytesMax: number = 8 * 1024 * 1024;
/** One query asks MySQL for the text of this many values in a character set with several bytes. */
export const convertedTextsMax = 256;
/** One query asks whether this many keys of a topic are still in their table. */
export const sweptKeysMax = 256;
/** Vanished keys wait for a later delete in the topic. At this number, their own delete events are published. */
export const vanishedKeysMax = 50_000;
/** A second copy of a table begins with chunks of this many rows. They double while they are smaller than a batch. */
export const firstChunkRows = 16;
/** A second copy pauses this long if its rows are locked or not visible yet. */
export const chunkPauseMs = 20;
/** A running source repeats the findings of `check` after this many heartbeat or poll intervals. */
export const heartbeatsPerCheck = 12;
/** A chunk of PostgreSQL waits until this many of the last published transactions are visible. */
export const recentTransactionsMax = 1_000;
/** A source remembers the names of this many dropped columns of a table, to notice that one comes back. */
export const droppedColumnsMax = 100;
/** One query asks MySQL for the text of values with at most this size together. A larger value gets a query of its own. */
export const convertedBytesMax: number = 256 * 1024;
/** Other sources of one topic that a snapshot tells apart. If more connectors write the topic, it deletes keys only with `--force`. */
export const otherSourcesMax = 10_000;
/** PostgreSQL's recovery may drop this much of a partly flushed log record. If more is missing before a copy, the server counts as restored. */
export const partlyFlushedBytesMax: number = 1024 * 1024;
/** A polling source asks again for the transactions that it waits for. The pause doubles from `min` to `max`. */
export const openTransactionsCheckMs = { min: 10, max: 1_000 } as const;
