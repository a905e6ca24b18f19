/**
 * All partition logs of one data directory. It finds and opens them at start, runs their periodic maintenance, and
 * closes them together.
 */
import {
  alignedTimers,
  assert,
  backgroundStep,
  directoryOf,
  type FileSystem,
  FileSystemError,
  fileNameOf,
  forEachParallel,
  messageOf,
  type PartitionIndex,
  type Repeater,
  repeat,
  SerialQueues,
  type TopicId,
} from '@ottla/base';
import { IndexCache } from './caches/index-cache.ts';
import { ReadAheadBudget } from './caches/read-ahead.ts';
import { ReadBuffers } from './caches/read-buffers.ts';
import { TailBudget } from './caches/tail-cache.ts';
import { TrustedBytes } from './caches/trusted-bytes.ts';
import { BorrowedBuffers } from './commit/borrowed-buffers.ts';
import { CommitLoop } from './commit/commit-loop.ts';
import { Gatherer } from './commit/gatherer.ts';
import { lastReadableBatch } from './damage/last-committed.ts';
import { Scrubber } from './damage/scrubber.ts';
import { decideStarts } from './deletion/decide-starts.ts';
import { DiskPartitionLog } from './disk-partition-log.ts';
import { withDirectorySyncs } from './files/directory-syncs.ts';
import { FilePool } from './files/file-pool.ts';
import { waitingForFiles } from './files/file-shortage.ts';
import { topicDirectory } from './files/paths.ts';
import { WriteFiles } from './files/write-files.ts';
import { Journal } from './journal/journal.ts';
import { withJournal } from './journal/journaled-files.ts';
import { replayJournal } from './journal/replay.ts';
import {
  CLEAN_STOP_LINE_BYTES_MAX,
  CLOSE_PARALLEL_MAX,
  COMPACTION_KEYS_MAX,
  INDEX_CACHE_BYTES_MAX,
  OPEN_FILES_MAX,
  OPEN_FILES_SHARE,
  OPEN_PARALLEL_MAX,
  RANGE_BYTES_MIN,
  RANGE_IN_TAIL_BYTES_MIN,
  READ_AHEAD_BYTES_MAX,
  TAIL_CACHE_BYTES_MAX,
  UPKEEP_CHECKS_PER_STEP,
  UPKEEP_INTERVAL_MS,
  UPKEEP_PARALLEL_MAX,
  WRITE_AHEAD_BYTES,
  WRITE_FILES_MAX,
  WRITE_FILES_SHARE,
} from './limits.ts';
import type { LogLocation, LogShared } from './log-core.ts';
import { keyOf, LogDirectories, type PartitionKey } from './log-directories.ts';
import type { LogManager, LogManagerOptions, OfflineLog, SetAsideLog } from './log-manager.ts';
import { createLogMetrics, declareCaches } from './log-metrics.ts';
import type { CopyVerdict } from './outcomes/log-damage.ts';
import type { PartitionLog } from './partition-log.ts';
import { takeCleanStop, writeCleanStop } from './recovery/clean-stop.ts';
import type { CleanStopEntry, LastStop } from './recovery/clean-stop-entry.ts';
import { isDamageError } from './recovery/recovery-damage.ts';
import type { LogSettings } from './settings.ts';
import { PendingTotal, type PendingWrites } from './state/pending-total.ts';
import { Compactor } from './upkeep/compaction/compactor.ts';

/**
 * Opens the directory and all its logs. A partition that cannot be opened is listed as offline; the others are served.
 */
export async function openLogManager(options: LogManagerOptions): Promise<LogManager> {
  const manager = new DiskLogManager(options);
  await manager.start();
  return manager;
}

class DiskLogManager implements LogManager {
  readonly logs: Map<string, DiskPartitionLog> = new Map<string, DiskPartitionLog>();
  offline: OfflineLog[] = [];
  readonly #options: LogManagerOptions;
  readonly #shared: LogShared;
  readonly #directories: LogDirectories;
  readonly #compactor: Compactor;
  readonly #scrubber: Scrubber | undefined;
  readonly #journal: Journal | undefined;
  /** Opening and deleting the same partition happen one after another, and so do the deletions of a topic. */
  readonly #queues = new SerialQueues<string>();
  #periodicUpkeep: Repeater | undefined;
  #upkeep: Promise<void> | undefined;
  #isComplete = false;
  #isLossReported = false;
  #isClosed = false;
  #closing: Promise<void> | undefined;

  constructor(options: LogManagerOptions) {
    const { buffers, clock, timers, crc32c, compression, workerPool, logger } = options.ports;
    const { directory, journal } = options;
    const metrics = createLogMetrics(options.metrics);
    const { trustMs = 0, rangeBytesMin } = options;
    const trusted = trustMs > 0 ? new TrustedBytes(clock, trustMs) : undefined;
    const disk = withDirectorySyncs(trusted?.watching(options.ports.files) ?? options.ports.files);
    this.#journal = journal && new Journal({ ...journal, files: disk, directory, clock, crc32c, logger, metrics });
    const files = this.#journal === undefined ? disk : withJournal(disk, this.#journal, directory);
    const ports = { files, buffers, clock, timers, crc32c, compression, workerPool, logger };
    this.#options = { ...options, ports };
    this.#directories = new LogDirectories(files, directory, (work) => this.#waitingForFiles(work));
    const tailBytesMax = options.tailCacheBytesMax ?? TAIL_CACHE_BYTES_MAX;
    const commitLoop = new CommitLoop(ports, this.#journal);
    this.#shared = {
      ports,
      writeFiles: new WriteFiles(ports, options.writeFilesMax ?? shareOf(files, WRITE_FILES_SHARE, WRITE_FILES_MAX)),
      borrowed: new BorrowedBuffers((journal?.heldBytesMax ?? 0) + tailBytesMax),
      commitLoop,
      gatherer: new Gatherer(ports, commitLoop, options.gatherMs ?? 0),
      filePool: new FilePool(files, options.openFilesMax ?? shareOf(files, OPEN_FILES_SHARE, OPEN_FILES_MAX)),
      indexCache: new IndexCache(options.indexCacheBytesMax ?? INDEX_CACHE_BYTES_MAX),
      tailBudget: new TailBudget(tailBytesMax),
      readAheadBudget: new ReadAheadBudget(options.readAheadBytesMax ?? READ_AHEAD_BYTES_MAX),
      readBuffers: new ReadBuffers(buffers, options.readBuffersBytes),
      trusted,
      volume: options.volume,
      rangeBytesMin: { inFiles: rangeBytesMin ?? RANGE_BYTES_MIN, inTail: rangeBytesMin ?? RANGE_IN_TAIL_BYTES_MIN },
      metrics,
      deletion: { rule: options.deletionRule ?? decideStarts, defaultOwner: options.defaultOwner },
      cleanStopLineBytesMax: options.cleanStopLineBytesMax ?? CLEAN_STOP_LINE_BYTES_MAX,
      writeAheadBytes: options.writeAheadBytes ?? WRITE_AHEAD_BYTES,
      totals: { pending: new PendingTotal(ports.timers), failingCompactions: 0 },
    };
    const keysMax = options.compactionKeysMax ?? COMPACTION_KEYS_MAX;
    this.#compactor = new Compactor(clock, () => this.logs.values(), keysMax);
    const cores = () => [...this.logs.values()].map(({ core }) => core);
    this.#scrubber = options.scrub && new Scrubber({ ...options.scrub, ports, metrics: options.metrics, cores });
    if (options.metrics !== undefined) declareCaches(options.metrics, this.#shared, tailBytesMax);
  }

  get journalProblem(): LogManager['journalProblem'] {
    return this.#journal?.problem;
  }

  get topicIds(): ReadonlySet<TopicId> {
    return this.#directories.topicIds;
  }

  get setAsideLogs(): ReadonlyMap<string, SetAsideLog> {
    return this.#directories.setAsideLogs;
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  noteLossReported(): void {
    this.#isLossReported = true;
  }

  get pendingBytes(): number {
    return this.pendingWrites.bytes;
  }

  get pendingWrites(): PendingWrites {
    return this.#shared.totals.pending;
  }

  get sizeBytes(): number {
    let bytes = 0;
    for (const log of this.logs.values()) bytes += log.sizeBytes;
    return bytes;
  }

  async start(): Promise<void> {
    const { directory, ports } = this.#options;
    const { files } = ports;
    await files.makeDirectory(directory);
    await this.#waitingForFiles(() => files.syncDirectory(directoryOf(directory)));
    // Check `log.journal.dir` before the clean-stop file is consumed, or a wrong setting would make the next start a crash recovery.
    await this.#journal?.checkDirectory();
    const cleanStop = await this.#waitingForFiles(() => takeCleanStop(ports, directory));
    this.#isComplete = cleanStop.isComplete;
    const found = await this.#waitingForFiles(() => this.#directories.find());
    const shortSegments = new Set<string>();
    await this.#waitingForFiles(() => replayJournal(ports, directory, (name) => shortSegments.add(name)));
    await this.#waitingForFiles(() => files.syncDirectory(directory));
    await this.#journal?.open();
    const topicSyncs = new Map<TopicId, Promise<void>>();
    await forEachParallel(found, OPEN_PARALLEL_MAX, async (one) => {
      await backgroundStep(this.#shared.ports);
      // The process may have been killed after it created the partition's directory and before the name was durable.
      const syncTopic = (): Promise<void> => files.syncDirectory(topicDirectory(directory, one.topicId));
      const topicSync = topicSyncs.getOrInsertComputed(one.topicId, () => this.#waitingForFiles(syncTopic));
      await this.#openFound(one, { topicSync, lastStop: cleanStop.take(keyOf(one)) });
    });
    for (const name of shortSegments) await this.logs.get(directoryOf(name))?.noteShortSegment(fileNameOf(name));
    this.#startUpkeep();
    void this.#scrubber?.run();
  }

  get(topicId: TopicId, partition: PartitionIndex): PartitionLog | undefined {
    const key = keyOf({ topicId, partition });
    return this.#queues.has(key) ? undefined : this.logs.get(key);
  }

  create(topicId: TopicId, partition: PartitionIndex, settings: LogSettings): Promise<PartitionLog> {
    return this.#inOrder(topicId, partition, () => {
      assert(!this.#isClosed, 'no log is created after the manager was closed');
      const known = this.logs.get(keyOf({ topicId, partition }));
      return known === undefined
        ? this.#waitingForFiles(() => this.#create({ topicId, partition }, settings))
        : Promise.resolve(known);
    });
  }

  delete(topicId: TopicId, partition: PartitionIndex): Promise<void> {
    return this.#inOrder(topicId, partition, async () => {
      await this.#forget(topicId, partition);
      await this.#directories.removePartition({ topicId, partition });
      this.#comeOnline({ topicId, partition });
    });
  }

  /** A topic that is deleted while one of its logs is being opened gets a second call (FAULT-922). */
  deleteTopic(topicId: TopicId): Promise<void> {
    return this.#queues.run(topicId, () => this.#deleteTopic(topicId));
  }

  async #deleteTopic(topicId: TopicId): Promise<void> {
    const partitions = new Set<PartitionIndex>();
    for (const log of this.logs.values()) if (log.topicId === topicId) partitions.add(log.partition);
    // Logs that are being created would lose their directory.
    const start = keyOf({ topicId, partition: '' });
    for (const key of this.#queues.keys())
      if (key.startsWith(start)) partitions.add(Number(key.slice(start.length)) as PartitionIndex);
    for (const partition of partitions) await this.#inOrder(topicId, partition, () => this.#forget(topicId, partition));
    await this.#directories.removeTopic(topicId);
    this.offline = this.offline.filter((log) => log.topicId !== topicId);
  }

  setAside(topicId: TopicId, partition: PartitionIndex): Promise<void> {
    const key = { topicId, partition };
    return this.#inOrder(topicId, partition, async () => {
      const log = this.logs.get(keyOf(key));
      await this.#forget(topicId, partition);
      const committed = log?.committed ?? (await lastReadableBatch(this.#shared.ports, this.#directories.pathOf(key)));
      const directory = await this.#directories.setAside(key, committed);
      // A read that began before the log was closed may have opened a file again. The copy will have the same paths.
      for (const path of log?.segmentPaths ?? []) await this.#shared.filePool.forget(path);
      this.#comeOnline(key);
      this.#options.ports.logger.info('log.set_aside', { ...key, directory });
    });
  }

  async verifyCopy(topicId: TopicId, partition: PartitionIndex): Promise<CopyVerdict> {
    const key = keyOf({ topicId, partition });
    const log = this.logs.get(key);
    if (log === undefined) return 'interrupted';
    const verdict = await log.checkCopy(this.setAsideLogs.get(key)?.oldFiles ?? []);
    if (verdict !== 'verified') return verdict;
    return this.#inOrder(topicId, partition, async () => {
      if (this.#isClosed || log.state === 'closed') return 'interrupted';
      await log.noteCopied();
      await this.#directories.removeOldFiles({ topicId, partition });
      return verdict;
    });
  }

  upkeep(): Promise<void> {
    this.#upkeep ??= this.#runUpkeep().finally(() => {
      this.#upkeep = undefined;
    });
    return this.#upkeep;
  }

  compact(): Promise<void> {
    return this.#compactor.run();
  }

  /** A second call waits for the first one, because it does not know which logs are already closed. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#isClosed = true;
    this.#periodicUpkeep?.stop();
    this.#scrubber?.stop();
    await this.#compactor.stop();
    await this.#upkeep;
    await this.#journal?.close();
    const entries: CleanStopEntry[] = [];
    let isComplete = (this.#isComplete || this.#isLossReported) && this.offline.length === 0;
    if (this.#journal?.isEmpty === false) isComplete = false;
    await forEachParallel([...this.logs.values()], CLOSE_PARALLEL_MAX, async (log) => {
      await backgroundStep(this.#shared.ports);
      const line = await log.close();
      if (line === undefined) isComplete = false;
      else entries.push(line);
    });
    await this.#shared.filePool.close();
    await this.#journal?.abandon();
    this.logs.clear();
    await this.#noteCleanStop({ logs: entries, isComplete });
  }

  /**
   * Writes the clean-stop file, which spares the next start its recovery. If that fails, the next start reads the logs as after a crash.
   */
  async #noteCleanStop(stop: Parameters<typeof writeCleanStop>[2]): Promise<void> {
    const { ports, directory } = this.#options;
    try {
      await writeCleanStop(ports, directory, stop);
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      ports.logger.warn('log.clean_stop_not_written', { directory, reason: messageOf(error) });
    }
  }

  #startUpkeep(): void {
    if (this.#isClosed) return;
    const { timers, clock } = this.#options.ports;
    this.#periodicUpkeep = repeat(alignedTimers(timers, clock), UPKEEP_INTERVAL_MS, async () => {
      await this.upkeep();
      void this.compact();
    });
  }

  async #runUpkeep(): Promise<void> {
    this.#journal?.upkeep();
    this.#shared.readBuffers.upkeep();
    this.#shared.tailBudget.upkeep();
    const nowMs = this.#options.ports.clock.wallMs();
    const due: DiskPartitionLog[] = [];
    for (const [index, log] of [...this.logs.values()].entries()) {
      if ((index + 1) % UPKEEP_CHECKS_PER_STEP === 0) await backgroundStep(this.#shared.ports);
      if (log.needsUpkeep(nowMs)) due.push(log);
    }
    await forEachParallel(due, UPKEEP_PARALLEL_MAX, async (log) => {
      await backgroundStep(this.#shared.ports);
      if (!this.#isClosed) await log.upkeep(nowMs, () => this.#isClosed);
    });
  }

  async #openFound(
    found: PartitionKey,
    known: { readonly topicSync: Promise<void>; readonly lastStop: LastStop },
  ): Promise<void> {
    const { topicId, partition } = found;
    try {
      await known.topicSync;
      const settings = this.#options.settingsOf(topicId, partition);
      const open = () => DiskPartitionLog.open(this.#shared, this.#locationOf(found), settings, known.lastStop);
      const log = await this.#waitingForFiles(open);
      // Without any file it is not known whether the log had records, so it counts as missing.
      if (log !== undefined) this.logs.set(keyOf({ topicId, partition }), log);
    } catch (error) {
      const message = messageOf(error);
      const directory = this.#directories.pathOf(found);
      this.offline.push({ topicId, partition, directory, message, isDamaged: isDamageError(error) });
      this.#options.ports.logger.error('log.offline', { topicId, partition, reason: message });
    }
  }

  async #create(found: PartitionKey, settings: LogSettings): Promise<PartitionLog> {
    const location = this.#locationOf(found);
    const isNew = await this.#directories.make(found);
    const existing = isNew ? undefined : await DiskPartitionLog.open(this.#shared, location, settings);
    const log = existing ?? (await DiskPartitionLog.create(this.#shared, location, settings));
    this.logs.set(keyOf(found), log);
    this.#comeOnline(found);
    return log;
  }

  #comeOnline(key: PartitionKey): void {
    if (this.offline.length > 0) this.offline = this.offline.filter((log) => keyOf(log) !== keyOf(key));
  }

  #locationOf({ topicId, partition }: PartitionKey): LogLocation {
    return { topicId, partition, directory: this.#directories.pathOf({ topicId, partition }) };
  }

  async #forget(topicId: TopicId, partition: PartitionIndex): Promise<void> {
    const key = keyOf({ topicId, partition });
    const log = this.logs.get(key);
    this.logs.delete(key);
    await log?.close();
  }

  /** Waits while the process has no free file descriptor, so that no partition goes offline for that reason. */
  #waitingForFiles<Result>(work: () => Promise<Result>): Promise<Result> {
    return waitingForFiles(this.#shared, work, () => !this.#isClosed);
  }

  /** Runs work on one partition in order. */
  #inOrder<Result>(topicId: TopicId, partition: PartitionIndex, work: () => Promise<Result>): Promise<Result> {
    return this.#queues.run(keyOf({ topicId, partition }), work);
  }
}

/** The number of file descriptors that the logs may keep open. The others are left for connections and metadata. */
function shareOf({ handlesMax = Infinity }: FileSystem, share: number, most: number): number {
  return Math.min(most, Math.max(1, Math.floor(handlesMax * share)));
}
