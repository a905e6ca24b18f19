/**
 * Keeps a growing counter, the mark, in `logs/mark`, and reports it to the cluster. A cloned disk or a reverted snapshot has all ids of its
 * broker, but a lower mark. Its registration then counts as one of a broker that has lost records. So the other replicas keep theirs
 * (INV-COPY-1). The file is in `logs/` because that may be a volume of its own.
 *
 * INV-MARK-1: a mark is durable before it is reported, so a crash never resembles an older copy.
 * INV-MARK-2: the file changes only after a registration has presented it, so a crash never hides an older copy.
 */
import {
  type BrokerEpoch,
  type BrokerId,
  FileSystemError,
  messageOf,
  type Platform,
  type Repeater,
  repeat,
  SerialQueue,
} from '@ottla/base';
import { type LogManager, replaceFile } from '@ottla/log';
import {
  completeReplicas,
  type DirectoryMark,
  hasCapability,
  isBehindMark,
  type MetadataAccess,
} from '@ottla/metadata-core';
import { sessionTimeoutsPerMark } from '../../limits.ts';

interface DirectoryMarkerOptions {
  readonly platform: Pick<Platform, 'files' | 'timers' | 'logger'>;
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly logs: Pick<LogManager, 'sizeBytes' | 'topicIds'>;
  readonly logDirectory: string;
  readonly sessionTimeoutMs: number;
  /** The node has started without metadata and logs. It may create empty logs before it registers. */
  readonly wasEmpty: boolean;
}

const fileName = 'mark';

/** Starts the name of the file in `logs/` that lists the topics which an older copy may have rolled back. Only an operator deletes it. */
export const olderCopyPrefix = 'older-copy-';

/** For a missing or damaged file. It is behind every reported mark. */
const noMark: DirectoryMark = { brokerEpoch: -1 as BrokerEpoch, count: 0 };

export class DirectoryMarker {
  readonly #options: DirectoryMarkerOptions;
  readonly #writes = new SerialQueue();
  /** The mark on the disk. */
  #mark: DirectoryMark;
  /** The epoch of the latest registration of this process; undefined before the first one. */
  #brokerEpoch: BrokerEpoch | undefined;
  /** The size of the logs at the last report. An idle broker changes no metadata. */
  #reportedBytes: number | undefined;
  #wasBehind = false;
  /** The topics that an older copy may have rolled back, until a file lists them. */
  #unsavedTopics: readonly string[] = [];
  /** Raises the mark periodically. A snapshot of a running broker has the current broker epoch, so only the count shows that it is old. */
  #advances: Repeater | undefined;
  #isClosed = false;

  private constructor(options: DirectoryMarkerOptions, mark: DirectoryMark) {
    this.#options = options;
    this.#mark = mark;
  }

  static async open(options: DirectoryMarkerOptions): Promise<DirectoryMarker> {
    const mark = await options.platform.files
      .readFile(`${options.logDirectory}/${fileName}`)
      .then(parseMark, (error: unknown) => {
        if (error instanceof FileSystemError) return noMark;
        throw error;
      });
    return new DirectoryMarker(options, mark);
  }

  /** Whether another copy of this directory has served the cluster since this one was made. */
  get wasBehind(): boolean {
    return this.#wasBehind;
  }

  /** Returns the mark for a registration, and logs once if it is behind. */
  present(): DirectoryMark {
    const { metadata, nodeId, logs, logDirectory, platform } = this.#options;
    const image = metadata.image();
    if (this.#wasBehind || !isBehindMark(this.#mark, image.brokers.get(nodeId)?.mark)) return this.#mark;
    this.#wasBehind = true;
    // A directory without logs is no copy. The event `log.missing` reports it.
    if (this.#options.wasEmpty || logs.topicIds.size === 0) return this.#mark;
    const topics = [...image.topics.values()]
      .filter(({ partitions }) => partitions.some((state) => completeReplicas(state).every((id) => id === nodeId)))
      .map(({ name }) => name);
    this.#unsavedTopics = topics;
    platform.logger.warn('log.older_copy', { directory: logDirectory, topics, hint });
    return this.#mark;
  }

  /** The broker is registered with this epoch, and has not accepted records in it yet. Never rejects. */
  async registered(brokerEpoch: BrokerEpoch): Promise<void> {
    const { platform, sessionTimeoutMs } = this.#options;
    if (!this.#isClosed)
      this.#advances ??= repeat(platform.timers, sessionTimeoutsPerMark * sessionTimeoutMs, () => this.#advance());
    this.#brokerEpoch = brokerEpoch;
    this.#reportedBytes = undefined;
    await this.#advance();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#advances?.stop();
    await this.#writes.run(() => Promise.resolve());
  }

  async #advance(): Promise<void> {
    const { metadata, nodeId: brokerId, logs } = this.#options;
    const { sizeBytes } = logs;
    if (sizeBytes === this.#reportedBytes || !hasCapability(metadata.image(), 'directoryMarks')) return;
    const mark = await this.#writes.run(() => this.#writeNext());
    if (mark === undefined) return;
    const result = await metadata.submit({ kind: 'reportMark', brokerId, mark });
    if (result.kind === 'committed') this.#reportedBytes = sizeBytes;
  }

  /** Writes the next mark; undefined if that fails. It does not throw, because a broker with a full disk must start to delete records. */
  async #writeNext(): Promise<DirectoryMark | undefined> {
    const { platform, logDirectory } = this.#options;
    const brokerEpoch = this.#brokerEpoch;
    if (brokerEpoch === undefined || this.#isClosed) return undefined;
    const mark = { brokerEpoch, count: this.#mark.count + 1 };
    const path = `${logDirectory}/${fileName}`;
    try {
      await this.#saveTopics(brokerEpoch);
      await replaceFile(platform.files, path, [new TextEncoder().encode(`${mark.brokerEpoch} ${mark.count}\n`)]);
      await platform.files.syncDirectory(logDirectory);
    } catch (error) {
      platform.logger.warn('log.mark_not_saved', { path, reason: messageOf(error) });
      return undefined;
    }
    this.#mark = mark;
    return mark;
  }

  /** Writes `#unsavedTopics` to a file. Call it before the mark changes: no later start can tell that the directory was an older copy. */
  async #saveTopics(brokerEpoch: BrokerEpoch): Promise<void> {
    if (this.#unsavedTopics.length === 0) return;
    const { platform, logDirectory } = this.#options;
    const lines = this.#unsavedTopics.map((topic) => new TextEncoder().encode(`${JSON.stringify({ topic })}\n`));
    await replaceFile(platform.files, `${logDirectory}/${olderCopyPrefix}${brokerEpoch}.jsonl`, lines);
    await platform.files.syncDirectory(logDirectory);
    this.#unsavedTopics = [];
  }
}

function parseMark(bytes: Uint8Array): DirectoryMark {
  const [, epoch, count] = /^(\d{1,15}) (\d{1,15})\n$/.exec(new TextDecoder().decode(bytes)) ?? [];
  return epoch === undefined ? noMark : { brokerEpoch: Number(epoch) as BrokerEpoch, count: Number(count) };
}

const hint =
  'the cluster has seen a later state of this directory, so it is an older copy, and its replicas count as incomplete. If the newer directory exists, stop this node and start that one. Otherwise let it run: it copies the missing records from other replicas, but in the listed topics it may have had the only ones. See "ottla manual a-cloned-or-reverted-directory"';
