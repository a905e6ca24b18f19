/** All bounds of this package, each with its effect. */

/** Queued bytes of one log that are not durable yet. An append that would exceed this is refused as `busy`. */
export const PENDING_BYTES_MAX: number = 64 * 1024 * 1024;

/** Bytes of one write and sync. A group ends before it would exceed this; a larger batch is a group of its own. */
export const GROUP_BYTES_MAX: number = 16 * 1024 * 1024;

/**
 * Bytes from which the next group is written while the previous one is being synced. A smaller one continues to
 * collect.
 */
export const WRITE_AHEAD_BYTES: number = 1024 * 1024;

/** Appended bytes of all logs from which their writes begin before the end of the turn, so that the disk works beside the event loop. */
export const TURN_BYTES_MAX: number = 1024 * 1024;

/** The same for each log that has appends in this turn. The lower limit applies. */
export const TURN_LOG_BYTES_MAX: number = 192 * 1024;

/** Smaller requests never wait for others. The batches of Kafka's Java producer have 16 KiB. */
export const GATHER_REQUEST_BYTES_MIN: number = 8 * 1024;
/** Appends wait no longer when they have this many bytes together, because the bytes then cost more than the pass. */
export const GATHER_BYTES_MAX: number = 128 * 1024;
/** The time over which the rate of appends is measured. */
export const GATHER_WINDOW_MS = 500;
/** Appends wait only if that many milliseconds of a window had one. With fewer, most would wait alone. */
export const GATHER_WINDOW_BUSY_MS_MIN = 50;
/** Windows after which the rate without a wait is measured again, because the writers may want more by now. */
export const GATHER_WINDOWS = 32;
/** Appends stop waiting if their rate falls below this share of that without a wait. A steady load varies by a fifth. */
export const GATHER_RATE_SHARE_MIN = 0.75;
/** They also stop after that many waits in a row during which no other request came. */
export const GATHER_LONELY_WAITS_MAX = 12;
/** The longest pause between two trials. Writers who await their responses are slower for one window in that many. */
export const GATHER_REST_WINDOWS_MAX = 128;

/**
 * Writes to segments in flight from which a pass of the commit loop begins no more. They would only wait for a thread. In their logs
 * the groups grow meanwhile, so fewer writes are needed.
 */
export const WRITES_IN_FLIGHT_HIGH = 8;

/** Chunks of one write, so that one `writev` call can take them. A group ends there. */
export const GROUP_CHUNKS_MAX = 1000;

/** Bytes of a group that goes through the journal. A larger one is written once, and has a sync of its own. */
export const JOURNAL_GROUP_BYTES_MAX: number = 128 * 1024;

/** If a full journal must first sync more segments than these, the group of a small request gets a sync of its own instead of waiting. */
export const JOURNAL_AWAITED_SYNCS_MAX = 8;

/** Bytes of such a request. The many groups of a larger one wait, because their syncs would only delay those of the journal. */
export const SMALL_REQUEST_BYTES_MAX = 2048;

/** The size with which a file of the journal is created, so that the first appends do not wait for a large one. */
export const JOURNAL_FIRST_FILE_BYTES: number = 1024 * 1024;

/** A file of the journal that was full grows by this factor, up to half of `log.journal.bytes`. */
export const JOURNAL_GROWTH = 8;

/** Milliseconds after which the old records in a file of the journal are overwritten with zeros. */
export const JOURNAL_ERASE_MS = 600_000;

/** A larger file is not read to find out whether it is a link to a journal in another directory. */
export const JOURNAL_LINK_BYTES_MAX: number = 32 * 1024;

/** The files of the journal are created when there has been one small group for this many of their bytes. */
export const JOURNAL_BYTES_PER_GROUP: number = 64 * 1024;

/** Free space, in sizes of the journal, below which it takes no groups. */
export const JOURNAL_FREE_SIZES_MIN = 8;

/** Milliseconds after which the segments of a journal file are synced, even if it is not full. */
export const JOURNAL_AGE_MS = 10_000;

/** Segments that are synced for the journal at the same time. So its own writes find a free thread. */
export const JOURNAL_PARALLEL_MAX = 2;

/** Bytes of one segment that wait in memory after the journal has them. Then they are written. */
export const HELD_WRITE_BYTES: number = 1024 * 1024;

/** Memory of such bytes, over several segments, that is written at a time. A record may wait for a thread until that has ended. */
export const HELD_WAVE_BYTES: number = 2 * 1024 * 1024;

/** The same in segments. */
export const HELD_WAVE_SEGMENTS_MAX = 32;

/** The share of the memory for such bytes from which all segments are written. The rest takes the appends meanwhile. */
export const HELD_WRITE_SHARE = 0.75;

/** What the objects of one waiting append count, in addition to its buffer. */
export const HELD_CHUNK_OVERHEAD_BYTES = 512;

/**
 * Bytes appended after a checkpoint that cause the next one. So this is what recovery has to read, plus at most one
 * group.
 */
export const CHECKPOINT_BYTES: number = 32 * 1024 * 1024;

/**
 * The same with policy `os`, where each checkpoint is also a sync that the policy does not ask for. After `SYNC_INTERVAL_OS_MS`,
 * `CHECKPOINT_BYTES` applies.
 */
export const CHECKPOINT_OS_BYTES: number = 1024 * 1024 * 1024;

/** Milliseconds after which maintenance makes a checkpoint even if fewer bytes were appended. */
export const CHECKPOINT_INTERVAL_MS = 30_000;

/** Milliseconds after which maintenance syncs a log with policy `os` that has `CHECKPOINT_BYTES_MIN`, to bound what a power loss removes. */
export const SYNC_INTERVAL_OS_MS = 5000;

/** Bytes after the last checkpoint below which maintenance makes none, because they are quickly read. */
export const CHECKPOINT_BYTES_MIN: number = 1024 * 1024;

/** Bytes in the tail cache of one log. The oldest are dropped if they are committed, or if the tail caches of all logs are full. */
export const TAIL_CACHE_LOG_BYTES_MAX: number = 8 * 1024 * 1024;

/** Bytes that are appended to a log after its last read, from which its tail cache is emptied. */
export const TAIL_UNREAD_BYTES: number = 256 * 1024;

/** Maintenance runs since that read which must have passed too. */
export const TAIL_UNREAD_UPKEEPS = 5;

/** Maintenance runs for which the tail cache keeps a batch in a borrowed buffer. Later readers get it from its segment. */
export const TAIL_LOAN_UPKEEPS = 5;

/** A tail cache with at most this many bytes copies such a batch instead. Opening its segment would cost a reader far more. */
export const TAIL_COPIED_BYTES_MAX = 4096;

/**
 * The tail caches of all logs keep one append for this many bytes of their limit. An append takes about 500 bytes of the heap besides its
 * batches, so small ones would otherwise take several times the limit.
 */
export const TAIL_BYTES_PER_CHUNK = 2048;

/** Maintenance runs between two searches for smaller appends that are at least this old. Their readers are not at the end of the log. */
export const TAIL_SMALL_UPKEEPS = 20;

/** Bytes in the tail caches of all logs. The oldest of all are dropped. A node uses a share of `memory.max.bytes` instead. */
export const TAIL_CACHE_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Bytes of loaded indexes of closed segments, over all logs. The least recently used are dropped and loaded again when
 * needed. A node uses a share of `memory.max.bytes` instead.
 */
export const INDEX_CACHE_BYTES_MAX: number = 32 * 1024 * 1024;

/** Segment files that are open for reading. The least recently used is closed and reopened when needed. */
export const OPEN_FILES_MAX = 256;

/**
 * The same as a share of the files that the process may open. The lower limit applies, because connections and other
 * files need the rest.
 */
export const OPEN_FILES_SHARE = 0.1;

/**
 * Segment files that are open for writing, over all logs. A write that needs one more waits until the log with the
 * oldest last write has closed its file.
 */
export const WRITE_FILES_MAX = 4096;

/** The same as a share of the files that the process may open. The lower limit applies. */
export const WRITE_FILES_SHARE = 0.3;

/** Milliseconds after which a log that waits for a file tries again, in case no file was closed meanwhile. */
export const WRITE_FILE_RETRY_MS = 100;

/** Logs that are opened at the same time at start. The others wait. */
export const OPEN_PARALLEL_MAX = 8;

/** Logs that are closed at the same time. The others wait. */
export const CLOSE_PARALLEL_MAX = 32;

/** Logs that open a segment for writing at the same time. The others wait, so that other file calls find a short queue. */
export const WRITE_OPENS_PARALLEL_MAX = 16;

/**
 * Bytes of one log's line in `clean-stop`. A log with more data after its checkpoint makes a new checkpoint instead.
 */
export const CLEAN_STOP_LINE_BYTES_MAX = 2048;

/** Index entries in one log's line in `clean-stop`. A log with more makes a checkpoint instead. */
export const CLEAN_STOP_INDEX_ENTRIES_MAX = 32;

/** Leader epochs in one log's line in `clean-stop`. A log with more makes a checkpoint instead. */
export const CLEAN_STOP_EPOCHS_MAX = 16;

/** Producers in one log's line in `clean-stop`. A log with more makes a checkpoint instead. */
export const CLEAN_STOP_PRODUCERS_MAX = 8;

/**
 * Bytes of the file `clean-stop`. Logs beyond it are recovered from their own files at the next start, as after a
 * crash.
 */
export const CLEAN_STOP_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Logs that are maintained at the same time. The others wait. Their syncs must leave one of Node's four threads free, or each write
 * with policy `os` would wait for the sync of another log.
 */
export const UPKEEP_PARALLEL_MAX = 3;

/**
 * The maximum size of one read from a file, unless a single batch is larger. The reader continues with the next read.
 */
export const READ_BYTES_MAX: number = 8 * 1024 * 1024;

/**
 * Transactions of one log whose markers are not committed and that are tracked separately. Further ones become stable
 * together with the last of these.
 */
export const ENDING_TRANSACTIONS_MAX = 1024;

/** Bytes of one read that searches the next batch with records. The search continues until it finds one. */
export const EMPTY_BATCHES_SCAN_BYTES: number = 64 * 1024;

/** Bytes that are read ahead for one reader of a log. A reader that requests more at a time waits for the rest. */
export const READ_AHEAD_BYTES: number = 2 * 1024 * 1024;

/** Bytes that are read ahead over all logs. A node uses a share of `memory.max.bytes` instead. */
export const READ_AHEAD_BYTES_MAX: number = 16 * 1024 * 1024;

/** At that limit, one of this many reads replaces the oldest bytes, whose reader may be gone. The others do not read ahead. */
export const READ_AHEAD_REPLACES_EVERY = 64;

/** Readers of one log that read-ahead can follow. The one with the oldest last read is forgotten. */
export const READ_AHEAD_ENDS = 16;

/** Maintenance runs without a read from files, after which the buffer pool returns to its usual size. */
export const READ_BUFFERS_IDLE_UPKEEPS = 5;

/** The smallest read that is served as a range of its file, in bytes. A smaller one is cheaper to copy. */
export const RANGE_BYTES_MIN: number = 32 * 1024;

/** The same for batches that the tail cache has. */
export const RANGE_IN_TAIL_BYTES_MIN: number = 128 * 1024;

/** File ranges that one connection can have waiting to be sent. Each one keeps a file open. Additional batches are copied into memory. */
export const RANGES_PER_READER_MAX = 64;

/** The share of the files for reading that the ranges of all connections may hold. Batches of further files are copied. */
export const LENT_FILES_SHARE = 0.75;

/** Free bytes that must remain beside the copy that a truncation makes of a segment with ranges. Otherwise it makes none. */
export const COPY_FREE_BYTES_MIN: number = 256 * 1024 * 1024;

/** Reads of 4 KiB that search the two ends of a range. If the index is too sparse for that, the batches are copied. */
export const RANGE_HEADER_READS_MAX = 16;

/** Segment files whose trusted bytes are remembered. Then the older half is verified again by the next reads. */
export const TRUSTED_FILES_MAX = 20_000;

/** Separate spans of trusted bytes in one file. The oldest is forgotten. */
export const TRUSTED_SPANS_MAX = 32;

/** For this share of the time of trust, a span grows by the bytes behind it. They lose their trust together with it. */
export const TRUSTED_SPAN_SHARE: number = 1 / 16;

/** Bytes of one read when a file is scanned. A larger batch is read whole. */
export const SCAN_CHUNK_BYTES: number = 1024 * 1024;
/** Milliseconds from the start until scrubbing begins, so that the node first catches up. */
export const SCRUB_FIRST_PASS_MS = 600_000;
/** A smaller batch counts with this many bytes for the rate of scrubbing, because its check takes as long. */
export const SCRUB_BATCH_BYTES_MIN = 1024;
/** Bytes that the opening of a segment counts for that rate. */
export const SCRUB_SEGMENT_BYTES_MIN: number = 64 * 1024;
/** Milliseconds of delay that scrubbing makes up for. */
export const SCRUB_SLACK_MS = 20;

/** The largest valid batch in a file. A larger length field is treated as damage. */
export const STORED_BATCH_BYTES_MAX: number = 256 * 1024 * 1024;

/** Batches of a producer that are remembered to detect duplicates, as in Kafka. */
export const PRODUCER_WINDOW_BATCHES = 5;

/**
 * Producers that one log remembers. Above this limit, it forgets the producer that has gone longest without writing.
 */
export const PRODUCERS_MAX = 100_000;

/**
 * Producers between two transactions that one log remembers for longer than `ENDED_PRODUCER_MS_MIN`. It forgets older ones, which their
 * coordinator still fences.
 */
export const ENDED_PRODUCERS_KEPT = 256;

/** Milliseconds for which a log remembers every producer after its transaction. A replaced coordinator stops responding well before that. */
export const ENDED_PRODUCER_MS_MIN = 60_000;

/** Producers without a state whose first rejected batch one log remembers. The oldest is forgotten. */
export const REFUSED_PRODUCERS_MAX = 1000;

/** Producer snapshots of one log. Older ones are removed. */
export const SNAPSHOTS_KEPT = 3;

/** Leader epochs that one log remembers. The oldest are forgotten, and their end offsets are then unknown. */
export const EPOCHS_MAX = 10_000;

/** Free bytes from which a log accepts appends again after the volume was full. Maintenance checks this. */
export const SPACE_RESUME_BYTES: number = 1024 * 1024;

/** Logs that are asked whether they need maintenance in one step of background work. */
export const UPKEEP_CHECKS_PER_STEP = 128;

/** Milliseconds between two maintenance runs. */
export const UPKEEP_INTERVAL_MS = 1000;

/**
 * The maximum distance between a segment's base offset and its records (31 bits, as in Kafka). A new segment begins
 * before it.
 */
export const RELATIVE_OFFSET_MAX = 0x7fff_ffff;

/** The largest allowed segment size, because positions in a segment have 32 bits. */
export const SEGMENT_BYTES_MAX = 0x7fff_ffff;

/** Attempts of a read whose segment was deleted meanwhile. Then it returns a storage error. */
export const READ_ATTEMPTS_MAX = 3;

/**
 * Keys that one compaction run remembers, using 27 bytes per key. If a log has more uncompacted keys, compaction reads
 * it several times.
 */
export const COMPACTION_KEYS_MAX = 2_000_000;

/** Keys that compaction looks up in one step of background work. */
export const COMPACTION_KEYS_PER_STEP = 500;

/** Milliseconds after a failed compaction until it is tried again. */
export const COMPACTION_RETRY_MS = 60_000;

/** Bytes that compaction writes before it saves the index entries for them. */
export const COMPACTION_INDEX_BYTES: number = 64 * 1024 * 1024;

/**
 * Bytes from which the active segment of a coordinator's log is closed and compacted, if `min.cleanable.dirty.ratio` is reached. A failover
 * replays about this much history for each partition.
 */
export const REPLAYED_SEGMENT_BYTES: number = 128 * 1024;

/** Bytes from which the first segment of a queue ends early if it exceeds the retention. The second one needs twice as many, and so on. */
export const EXPIRED_SEGMENT_BYTES: number = 1024 * 1024;

/** Milliseconds between two such compactions of one log, because each one costs several syncs. */
export const REPLAYED_ROLL_MS_MIN = 10_000;

/** Milliseconds for which the compaction of a coordinator's log waits for a standby that takes no further recovery point. */
export const STANDBY_WAIT_MS_MAX = 600_000;

/** Repairs that a log remembers. Older ones are only in the log events. */
export const REPAIRS_KEPT = 8;

/** Rows that one index by key keeps in memory, at 24 bytes each. Then they are written to a file. A power of two. */
export const KEY_TABLE_ROWS_MAX = 65_536;
/** The same for all indexes of a node, which share it equally. */
export const KEY_TABLES_ROWS_MAX = 524_288;
/** Bytes of the log after which the rows in memory are written too. A restart reads at most this much again. */
export const KEY_TABLE_SCANNED_BYTES_MAX: number = 64 * 1024 * 1024;
/** Rows of one file of an index, which then has 1 GiB. Larger ones are not merged. */
export const KEY_RUN_ROWS_MAX: number = 2 ** 26;
/** Blocks of 4 KiB that the indexes of a node keep in memory, enough for the filters of 16 million rows. Others are read again. */
export const KEY_BLOCKS_CACHED_MAX = 4096;
/** Blocks of the filter of a new file that are in memory. Then they are written. */
export const KEY_FILTER_BLOCKS_PER_STEP = 8;
/** Blocks that a merge reads or writes in one call. */
export const KEY_BLOCKS_PER_STEP = 32;
/** Rows that are sorted or merged at a time. */
export const KEY_ROWS_PER_STEP = 1024;
/** Open files of the indexes of a node. The least recently used one is closed. */
export const KEY_FILES_OPEN_MAX = 128;
/** Bytes of batches that an index reads in one step. */
export const KEY_SCAN_BYTES: number = 1024 * 1024;
/** Bytes of batches whose keys are hashed in the main thread. More go to the worker pool. */
export const KEY_SCAN_MAIN_THREAD_BYTES_MAX: number = 64 * 1024;
/** Bytes that are read for one record of a key, unless its batch is larger. */
export const KEY_LOOKUP_BYTES: number = 16 * 1024;
/** Such reads that a node keeps for the next keys, unless they are larger. Then it drops the one that was used longest ago. */
export const KEY_LOOKUPS_CACHED_MAX = 64;
/** A read by key waits for a running one that begins at most `offsets` before it, and does so at most `times`. Then it reads by itself. */
export const KEY_LOOKUP_WAIT_MAX: Readonly<Record<'offsets' | 'times', number>> = { offsets: 128, times: 2 };
/** Batches that one read by key requests from the disk or the bucket at the same time. */
export const KEY_LOOKUPS_MAX = 10;
/** The expected bytes of these batches. Fewer are requested if they are large. */
export const KEY_LOOKUPS_BYTES_MAX: number = 1024 * 1024;
/** Records in one response to a read by key. The SDK requests additional pages automatically. */
export const KEY_PAGE_RECORDS_MAX = 500;
/** Bytes of records in one response to a read by key. The response ends with the record that reaches this size. */
export const KEY_PAGE_BYTES_MAX: number = 256 * 1024;

/** On a volume that is short of space, retention deletes the oldest segment in this many steps. */
export const SEGMENT_PIECES_MAX = 64;

/** Fewer deleted bytes at the start of a segment are not worth a copy of the rest. */
export const TRIM_BYTES_MIN: number = 64 * 1024;

/** Neither are they if the rest is more than this many times as large. */
export const TRIM_COPY_FACTOR_MAX = 8;

/** The share of the free space that such a copy may take. The metadata needs the remainder meanwhile. */
export const TRIM_FREE_SHARE_MAX = 0.75;
/** Keys of a partition for which it is remembered that their transactions have ended, while an older one is open. Others are read again. */
export const DECIDED_KEYS_MAX = 256;

/**
 * The unreadable batches of a partition that a node logs and remembers for `ottla doctor`, and likewise those with a wrong maximum
 * timestamp. Additional ones are only counted.
 */
export const FLAWED_BATCHES_MAX = 100;

/** A log whose last batches are this old gets a checkpoint, however few they are. So a crash extends their retention by at most this and the outage. */
export const UNSAVED_ARRIVAL_MS_MAX = 3_600_000;
