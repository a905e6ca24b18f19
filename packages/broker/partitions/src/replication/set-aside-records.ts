/**
 * Saves ("sets aside") the records that followers truncate. Each range is a file of record batches beside the directory of its partition,
 * so it is deleted with the topic. Its name has all facts: `<partition>.<diverged|unconfirmed>-<start>-<end>-<last epoch>.log`.
 *
 * INV-REPAIR-2: a follower removes committed records that its leader lacks only after their file is durable. Only an operator deletes that file.
 */
import {
  type FileSystem,
  FileSystemError,
  messageOf,
  type PartitionIndex,
  type Repeater,
  repeat,
  SerialQueue,
  type TopicId,
  untilWoken,
} from '@ottla/base';
import type { LogManager, PartitionLog } from '@ottla/log';
import type { RemovedRecords } from '@ottla/replication';
import { setAsideCheckMs, setAsideFilesMax, unconfirmedKeptMs } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicationParts } from './replication-types.ts';
import { batchesOfRange, writeWhole } from './set-aside-file.ts';

interface SetAsideOptions extends ReplicationParts<'timers' | 'nowMs' | 'logger'> {
  readonly files: FileSystem;
  readonly logDirectory: string;
  readonly logManager: Pick<LogManager, 'topicIds'>;
  readonly spareBytes: () => number;
}

interface SetAsideFile {
  readonly topicId: TopicId;
  readonly partition: PartitionIndex;
  readonly path: string;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly isCommitted: boolean;
  readonly sizeBytes: number;
  /** Monotonic time, so that a wrong clock deletes nothing. */
  readonly foundMs: number;
}

const fileName = /^(\d+)\.(diverged|unconfirmed)-(\d+)-(\d+)-\d+\.log(\.tmp)?$/;

export class SetAsideRecords {
  readonly #options: SetAsideOptions;
  /** By path, the oldest first. */
  readonly #files = new Map<string, SetAsideFile>();
  readonly #blocked = new Map<Partition, string>();
  /** One file at a time, so that each one counts for the limits of the next. */
  readonly #queue = new SerialQueue();
  readonly #checks: Repeater;

  constructor(options: SetAsideOptions) {
    this.#options = options;
    this.#checks = repeat(options.timers, untilWoken, () => this.#queue.run(() => this.#check()));
  }

  get files(): readonly SetAsideFile[] {
    return [...this.#files.values()];
  }

  /** The replicas that do not follow their leader because they cannot set their records aside, with the reasons. */
  get blocked(): ReadonlyMap<Partition, string> {
    for (const partition of this.#blocked.keys())
      if (partition.isClosed || partition.isLeader || partition.following.mayServe) this.#blocked.delete(partition);
    return this.#blocked;
  }

  /** Finds the files of earlier processes. */
  start(): void {
    void this.#queue.run(async () => {
      for (const topicId of [...this.#options.logManager.topicIds]) await this.#guarded(() => this.#find(topicId));
    });
  }

  close(): void {
    this.#checks.stop();
  }

  /** Rejects if committed records cannot be stored; the log must then keep them. The log must not change meanwhile. */
  async store(partition: Partition, records: RemovedRecords): Promise<void> {
    const { logger } = this.#options;
    const { isCommitted, ...range } = records;
    const fields = { topic: partition.topicName, partition: partition.index, ...range };
    try {
      const path = await this.#queue.run(() => this.#write(partition.log, records));
      this.#blocked.delete(partition);
      if (isCommitted) logger.error('replica.records_set_aside', { ...fields, path, hint });
      else logger.info('replica.unconfirmed_set_aside', { ...fields, path });
    } catch (error) {
      const reason = messageOf(error);
      if (!isCommitted) {
        logger.warn('replica.unconfirmed_dropped', { ...fields, reason });
        return;
      }
      this.#blocked.set(partition, reason);
      throw new Error(`committed records that the leader lacks cannot be set aside: ${reason}`, { cause: error });
    }
  }

  async #write(log: PartitionLog, records: RemovedRecords): Promise<string> {
    const { files, logDirectory } = this.#options;
    const { startOffset, endOffset, isCommitted } = records;
    const directory = `${logDirectory}/${log.topicId}`;
    const kind = isCommitted ? 'diverged' : 'unconfirmed';
    const path = `${directory}/${log.partition}.${kind}-${startOffset}-${endOffset}-${Math.max(0, log.lastEpoch)}.log`;
    // The file exists if the truncation after it was interrupted.
    if ((await files.stat(path)) === undefined) {
      await this.#makeRoom(log, records);
      const batches = batchesOfRange(log, records, () => {
        if (this.#checks.isStopped) throw new Error('the broker stops');
      });
      await writeWhole(files, path, batches);
    }
    await files.syncDirectory(directory);
    await this.#add({ topicId: log.topicId, partition: log.partition, path, ...records });
    return path;
  }

  /**
   * Throws if there is no room for another file. All files together may take at most half of the space that clients could use without them.
   */
  async #makeRoom(log: PartitionLog, { startOffset, isCommitted }: RemovedRecords): Promise<void> {
    const all = this.files;
    const same = all.filter(
      (file) => file.topicId === log.topicId && file.partition === log.partition && file.isCommitted === isCommitted,
    );
    const [oldest] = same;
    if (oldest !== undefined && same.length >= setAsideFilesMax) {
      if (isCommitted) throw new Error(`the partition has ${same.length} such files already`);
      await this.#remove(oldest.path);
    }
    const usedBytes = all.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    const lackingBytes = Math.ceil(usedBytes + 2 * log.sizeFrom(startOffset) - this.#options.spareBytes());
    if (lackingBytes > 0) throw new Error(`the volume needs ${lackingBytes} more free bytes`);
  }

  async #find(topicId: TopicId): Promise<void> {
    const { files, logDirectory } = this.#options;
    for (const { name } of await files.list(`${logDirectory}/${topicId}`)) {
      const [, index, kind, start, end, temporary] = fileName.exec(name) ?? [];
      if (index === undefined) continue;
      const path = `${logDirectory}/${topicId}/${name}`;
      const records = { startOffset: Number(start), endOffset: Number(end), isCommitted: kind === 'diverged' };
      if (temporary === undefined)
        await this.#add({ topicId, partition: Number(index) as PartitionIndex, path, ...records });
      else await this.#remove(path);
    }
  }

  async #add(file: Omit<SetAsideFile, 'sizeBytes' | 'foundMs'>): Promise<void> {
    const { files, nowMs } = this.#options;
    const sizeBytes = (await files.stat(file.path))?.size ?? 0;
    this.#files.set(file.path, { ...file, sizeBytes, foundMs: nowMs() });
    this.#checks.wake(setAsideCheckMs);
  }

  /** Deletes the expired files, and forgets those that an operator has removed. Returns the pause until the next check. */
  async #check(): Promise<number> {
    const { files, nowMs } = this.#options;
    for (const { path, isCommitted, foundMs } of this.files) {
      await this.#guarded(async () => {
        if (!isCommitted && nowMs() - foundMs >= unconfirmedKeptMs) await this.#remove(path);
        else if ((await files.stat(path)) === undefined) this.#files.delete(path);
      });
    }
    return this.#files.size > 0 ? setAsideCheckMs : untilWoken;
  }

  async #remove(path: string): Promise<void> {
    const { files } = this.#options;
    if ((await files.stat(path)) !== undefined) await files.remove(path);
    this.#files.delete(path);
  }

  async #guarded(work: () => Promise<void>): Promise<void> {
    try {
      if (!this.#checks.isStopped) await work();
    } catch (error) {
      if (error instanceof FileSystemError && error.code === 'notFound') return;
      this.#options.logger.warn('replica.set_aside_unreadable', { reason: messageOf(error) });
    }
  }
}

const hint =
  'the leader lacks these records, so clients cannot read them; see "ottla manual records-that-were-set-aside"';
