/**
 * Remembers which bytes of segment files may be served without a check: those that this process has appended or verified
 * a short time ago, in a file that nobody else has changed since. To tell its own changes from others, it checks the
 * version of a file before and after each of them. A foreign change during one of our own is not noticed.
 *
 * INV-RANGE-1: trusted bytes are complete batches with valid checksums, and none of them is without records.
 */
import { type Clock, changedFiles, type FileHandle, type FileSystem, type FileVersion } from '@ottla/base';
import { SegmentSuffix } from '../files/paths.ts';
import { TRUSTED_FILES_MAX, TRUSTED_SPAN_SHARE, TRUSTED_SPANS_MAX } from '../limits.ts';

/** Positions of a file; `to` is exclusive. The time is that of the span's oldest byte. */
interface Span {
  readonly from: number;
  to: number;
  readonly sinceMs: number;
}

/** The trusted bytes of all logs. */
export class TrustedBytes {
  readonly #clock: Clock;
  readonly #trustMs: number;
  /** By path, in the order of their first use. */
  readonly #files = new Map<string, TrustedFile>();
  #sweepAt = 1;

  constructor(clock: Clock, trustMs: number) {
    this.#clock = clock;
    this.#trustMs = trustMs;
  }

  /** The state of the file, after a check of its version. If another file had this path before, its ranges keep their own state. */
  of(file: FileHandle): TrustedFile {
    const version = file.pages?.version();
    const known = this.#files.get(file.path);
    if (known?.isSameFile(version) === true) {
      known.compare(version);
      return known;
    }
    if (this.#files.size >= this.#sweepAt) this.#sweep();
    const trust = new TrustedFile(this.#clock, this.#trustMs, version);
    this.#files.set(file.path, trust);
    return trust;
  }

  /** The state of the last file with this path, without a call to the system. */
  at(path: string): TrustedFile | undefined {
    return this.#files.get(path);
  }

  /** Wraps a file system, so that its changes of segments count as our own. */
  watching(files: FileSystem): FileSystem {
    return changedFiles(files, {
      open: async (path, mode) => {
        const file = await files.open(path, mode);
        const isWatched = mode !== 'read' && path.endsWith(SegmentSuffix.log) && file.pages !== undefined;
        return isWatched ? this.#watched(file) : file;
      },
    });
  }

  #watched(file: FileHandle): FileHandle {
    this.of(file);
    return {
      path: file.path,
      read: (target, position) => file.read(target, position),
      write: (chunks, position) => this.of(file).change(file, () => file.write(chunks, position)),
      truncate: (size) => {
        const trust = this.of(file);
        trust.withdraw();
        return trust.change(file, () => file.truncate(size)).finally(() => trust.withdraw());
      },
      sync: () => file.sync(),
      size: () => file.size(),
      close: () => file.close(),
    };
  }

  /** Forgets the files that were not used for the time of trust, and the oldest ones above half of the limit. */
  #sweep(): void {
    const unusedMs = this.#clock.monotonicMs() - this.#trustMs;
    for (const [path, trust] of this.#files)
      if (!trust.isBusy && (trust.usedMs < unusedMs || 2 * this.#files.size > TRUSTED_FILES_MAX))
        this.#files.delete(path);
    this.#sweepAt = 2 * this.#files.size + 1;
  }
}

/** The trusted bytes of one file. */
export class TrustedFile {
  readonly #clock: Clock;
  readonly #trustMs: number;
  #spans: Span[] = [];
  #version: FileVersion | undefined;
  /** Our own changes that have not ended. The times of the file have no meaning meanwhile. */
  #runningChanges = 0;
  #lentRanges = 0;
  #withdrawals = 0;
  /** How often bytes of the file may have been replaced. */
  #rewrites = 0;
  #sizeBytes = 0;
  #usedMs: number;

  constructor(clock: Clock, trustMs: number, version: FileVersion | undefined) {
    this.#clock = clock;
    this.#trustMs = trustMs;
    this.#usedMs = clock.monotonicMs();
    this.#rememberVersion(version);
  }

  /** When bytes were last added. */
  get usedMs(): number {
    return this.#usedMs;
  }

  get isBusy(): boolean {
    return this.#runningChanges > 0 || this.#lentRanges > 0;
  }

  isSameFile(found: FileVersion | undefined): boolean {
    return found?.file === this.#version?.file;
  }

  /** Withdraws all trust if somebody else has changed the file. */
  compare(found: FileVersion | undefined): void {
    const known = this.#version;
    this.#sizeBytes = found?.size ?? 0;
    if (this.#runningChanges > 0 || (found?.changed === known?.changed && found?.size === known?.size)) return;
    if (found?.written !== known?.written || found?.size !== known?.size) this.#rewrites += 1;
    this.withdraw();
    this.#rememberVersion(found);
  }

  /** These bytes were appended a moment ago. The journal may still have them. */
  add(from: number, to: number, nowMs: number = this.#clock.monotonicMs()): void {
    const youngMs = nowMs - this.#trustMs * TRUSTED_SPAN_SHARE;
    this.#usedMs = nowMs;
    for (const span of this.#spans) {
      if (span.sinceMs < youngMs || from < span.from || from > span.to) continue;
      span.to = Math.max(span.to, to);
      return;
    }
    this.#spans = this.#spans.filter(({ sinceMs }) => nowMs - sinceMs < this.#trustMs).slice(1 - TRUSTED_SPANS_MAX);
    this.#spans.push({ from, to, sinceMs: nowMs });
  }

  /** Call it before a read. The result adds verified bytes, unless the trust was withdrawn meanwhile. */
  verifying(): (from: number, to: number) => void {
    const withdrawals = this.#withdrawals;
    return (from, to) => {
      if (this.#withdrawals === withdrawals) this.add(from, to);
    };
  }

  /** The end of the bytes from this position on that are trusted, and in the file. */
  endFrom(from: number): number {
    const expiredMs = this.#clock.monotonicMs() - this.#trustMs;
    let end = from;
    for (let before = -1; end > before;) {
      before = end;
      for (const span of this.#spans) if (span.sinceMs > expiredMs && span.from <= end && span.to > end) end = span.to;
    }
    return Math.min(end, this.#sizeBytes);
  }

  withdraw(): void {
    this.#spans = [];
    this.#withdrawals += 1;
  }

  /** The ranges that were given out must not be sent any more. */
  recall(): void {
    this.#rewrites += 1;
  }

  /** Gives out a range, until `giveBack` is called. */
  lend(file: FileHandle): { readonly isIntact: () => boolean; readonly giveBack: () => void } {
    const rewrites = this.#rewrites;
    this.#lentRanges += 1;
    return {
      isIntact: () => {
        this.compare(file.pages?.version());
        return this.#rewrites === rewrites;
      },
      giveBack: () => {
        this.#lentRanges -= 1;
      },
    };
  }

  /** Runs a change of our own. */
  async change(file: FileHandle, work: () => Promise<void>): Promise<void> {
    this.#runningChanges += 1;
    try {
      await work();
    } finally {
      this.#runningChanges -= 1;
      if (this.#runningChanges === 0) this.#rememberVersion(file.pages?.version() ?? this.#version);
    }
  }

  #rememberVersion(version: FileVersion | undefined): void {
    this.#version = version;
    this.#sizeBytes = version?.size ?? 0;
  }
}
