/** The limits of Connect, each with its effect. */

/** Characters of a connector's name. Above this limit, the config is rejected. */
export const connectorNameCharsMax = 200;
/** Bytes of a connector's config or file. Above this limit, it is rejected. */
export const connectorConfigBytesMax: number = 128 * 1024;
/** Tasks of one connector. Above this limit, the config is rejected. */
export const connectorTasksMax = 100;
/** Bytes of converted records that wait for a source's next transaction. Above this limit, the source is not polled. */
export const sourceQueueBytesMax: number = 4 * 1024 * 1024;
/** Bytes that each record, header and batch adds to that count, so that empty ones are bounded too. */
export const queuedItemBytes = 128;
/** Bytes that a sink task fetches ahead. Above this limit, it stops fetching. */
export const sinkPrefetchBytes: number = 8 * 1024 * 1024;
/** Records that a sink task decodes in a row. Then the event loop gets a turn, so that the writes of the last batch go on meanwhile. */
export const decodedRecordsPerTurn = 200;
/**
 * Bytes of records that a sink task buffers while it waits for earlier records from other partitions. Above this limit,
 * each partition keeps its share or one record, and the rest is fetched again.
 */
export const mergedBytesMax: number = 64 * 1024 * 1024;
/** Milliseconds after which such a task asks again for the partitions of a topic and their ends. */
export const mergeEndsAgeMsMax = 1_000;
/** Milliseconds for which it waits for the response. Then it goes on with its other topics. */
export const mergeEndsWaitMsMax = 200;
/** The longest time in milliseconds for which a sink pauses a topic that it cannot write, before it tries again. */
export const postponedMsMax = 15_000;
/**
 * Unreadable records per partition that a sink task remembers while their topic is paused. Additional ones are written to the dead-letter
 * topic again on each attempt.
 */
export const rememberedSkipsMax = 10_000;
/**
 * Milliseconds for which a sink warns about records that were deleted before it read them. Then the warning is cleared.
 */
export const missedWarningMs: number = 7 * 86_400_000;
/** Milliseconds between two checks for new topics, if whole topics of a pattern are shared among tasks. */
export const topicListMs = 5_000;
/**
 * Milliseconds from the start of a source's transaction to the next, unless its queue is full: `min` plus one for each record, up to `max`.
 * So 100 changes a second are published one by one, and 1,000 a second cost the node only 40 transactions.
 */
export const transactionGapMs = { min: 6, max: 25 } as const;
/** Milliseconds that a source waits before keys with a new schema, so that they get a later timestamp. A timer may fire one early. */
export const keyChangePauseMs = 2;
/** Milliseconds for which a transaction stays open for batches that continue. Then it is committed, before its timeout. */
export const transactionOpenMsMax = 45_000;
/** Milliseconds from the start of a poll that brings nothing new to the start of the next one. */
export const idlePauseMs = 20;
/** Milliseconds for a task to finish its work when it is stopped. Then it is aborted, and its next start repeats that work. */
export const taskStopMsMax = 10_000;
/** Milliseconds of the first pause after a failure. Each further pause is twice as long. */
export const backoffMsMin = 250;
/** Milliseconds that a task must run until its pauses begin at the shortest again. */
export const healthyAfterMs = 60_000;
/** Milliseconds in which a sink must accept a batch. Then its partitions go to other tasks. */
export const sinkCallMsMax = 900_000;
/** The timeout in milliseconds for a connector's `check`, or for a change of its offsets. */
export const checkMsMax = 30_000;
/** Topics of a sink whose records `check` tries. Further ones are left out. */
export const triedTopicsMax = 50;
/** Partitions of each topic whose records it tries. */
export const triedPartitionsMax = 3;
/** Records of each partition that it tries. */
export const triedRecordsMax = 5;
/** Milliseconds for reading those records. Then it tries the ones that it has. */
export const triedReadMsMax = 5_000;
/** Milliseconds between two checks whether a sink task falls behind. */
export const lagCheckMs = 10_000;
/** The share of that time which a task must have spent in the calls of its sink. With less, the sink is not the cause of a lag. */
export const busyShareMin = 0.8;
/** A task warns after this many checks in a row, each with a larger lag. The warning ends when the lag is below the last of those. */
export const growingLagsMin = 4;
/** Milliseconds for reading a source's positions, which waits for open transactions. Then the task fails. */
export const positionsReadMsMax = 90_000;
/** Characters of a failure's cause in a status or a header. The rest is cut off. */
export const traceCharsMax = 4_000;
/** The minimum length of a secret that is redacted from messages. Shorter ones would match ordinary words. */
export const scrubbedCharsMin = 4;
/** Characters of the shortest path of a URL, or key in it, that is removed from messages. */
export const scrubbedPathCharsMin = 12;
/** Characters of the shortest `--secret-key-file`. With fewer, the worker does not start. */
export const secretKeyCharsMin = 32;
/** Topics that are listed for one connector. Beyond it, the oldest ones are left out. */
export const activeTopicsMax = 500;
/** Connections to the REST API of a worker. Above: new ones are closed. */
export const restConnectionsMax = 1_000;
/** Accepted logins whose connections a worker keeps. Above: the oldest one is closed. */
export const restCallersMax = 32;
/** Requests of one user and address that wait for the check of a new login. Above: status 429. */
export const restLoginsPerUserMax = 16;
/** Users of one address whose new logins are being checked. Above: status 429. */
export const restLoginUsersPerAddressMax = 64;
/** Milliseconds for which a worker remembers whether the cluster needs logins, and keeps a caller's connection. */
export const restCallerMs = 30_000;
/** A source checks for requests of `ottla connect snapshot` this often, and the command for the response. */
export const requestPollMs = 500;
/** Milliseconds in all for which a sink may show a problem while `ottla connect rebuild` waits for its table. Above: the command fails. */
export const refillProblemMsMax = 10_000;
/** Warnings that a task's status lists. The log contains all of them. */
export const statusWarningsMax = 50;
/** `verify` spreads rows over this many temporary files, and records over as many. */
export const comparedParts = 256;
/** `verify` reads a pair of files several times rather than hold more than this of them. */
export const comparedBytesMax: number = 16 * 1024 * 1024;
/** `verify` writes to a temporary file when it has this much for it. */
export const spillBufferBytesMax: number = 32 * 1024;
/** `verify` lists this many keys that differ, and counts the others. */
export const listedDifferencesMax = 1_000;
/** `verify` has this many notes, and one for all others. */
export const verifyNotesMax = 100;
/** `verify` waits this long for a source to publish a row that differs. */
export const verifyWaitMsDefault = 10_000;
/**
 * Decompressed bytes in one sink batch, if the memory budget allows that much. The remaining records go into the next
 * batch.
 */
export const sinkBatchBytesMax: number = 16 * 1024 * 1024;
/** Bytes that a sink asks of a partition at least, however many partitions share its memory. */
export const partitionFetchBytesMin: number = 64 * 1024;
/** A task is in a crash loop after this many consecutive crashes of its workers. It then shows as FAILED for `healthyAfterMs` after each start. */
export const crashLoopCrashesMin = 3;
/** Milliseconds that a task must keep running before its earlier crashes are forgotten. */
export const crashMemoryMs = 600_000;
/** Milliseconds between two checks of a task for deleted or replaced topics, for removed tombstones, and for requests to rebuild a table. */
export const topicCheckMs = 2_000;
/** Milliseconds for which a task that stops waits for the write of a key. Then it stops without it. */
export const lastWriteMsMax = 2_000;
/** Tables that a source remembers for a topic to which transforms route them. It warns at 80%. At the limit, it does not copy the tables again if that topic is lost. */
export const topicOriginsMax = 2_000;
/** The share of `topicOriginsMax` from which a source warns. */
export const topicOriginsWarningRatio = 0.8;
/** Milliseconds without a transaction after which a source commits one, so that its transactional id does not expire. */
export const idleTransactionMs = 3_600_000;
/** The default memory budget in bytes of a connector that an application runs with `startConnector`. */
export const applicationBudgetBytes: number = 32 * 1024 * 1024;
