/** What a log knows about damage in its files. */

/** Damage that the log cannot repair from its own files. */
export interface FoundDamage {
  /** The name of the file in the directory of the partition. */
  readonly file: string;
  readonly reason: string;
  /** Records from this offset on are not affected. The damage is forgotten when the start of the log has reached it. */
  readonly endOffset: number;
  /** Records may be missing although no read fails, so followers of this log would lose them too. Default: false. */
  readonly mayLackRecords?: boolean;
}

/** The first damage that was found, extended to the offsets of all later ones. */
export interface LogDamage extends Required<FoundDamage> {
  /** Wall time. */
  readonly foundMs: number;
}

/** Damage that was repaired. */
export interface LogRepair {
  /** The file that was built again from the segments. Empty if the whole log was copied from another replica. */
  readonly file: string;
  /** Wall time. */
  readonly repairedMs: number;
}

/** The files of a damaged log, which are kept until its new copy is verified. */
export interface OldFiles {
  readonly directory: string;
  /** The high watermark of the damaged log. If a crash or the damage has left that unknown, the end of its records. */
  readonly committedEnd: number;
  /** The leader epoch of the record before `committedEnd`. */
  readonly committedEpoch: number;
}

/**
 * `verified`: the copy is whole, and the old files were removed. `damaged`: the copy has damage itself. `differs`: it lacks records that
 * were committed in the old files, as after an unclean election. `interrupted`: the log was closed or truncated meanwhile.
 */
export type CopyVerdict = 'verified' | 'damaged' | 'differs' | 'interrupted';

/** A batch that is stored as its producer has sent it, but whose records do not match its header. */
export interface FlawedBatch {
  /** `wrongTime`: the records can be read, but the header has another maximum timestamp. */
  readonly flaw: 'unreadable' | 'wrongTime';
  readonly offset: number;
  readonly endOffset: number;
  readonly reason: string;
}
