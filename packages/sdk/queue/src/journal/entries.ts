/**
 * The stored format of jobs with steps. A job has two keys in the topic `QUEUE.steps`, both in one partition:
 *
 *   RUN         Its journal. Each record is an `Entry`. Only the job's worker appends, on the condition that it has seen the last one.
 *   RUN/inbox   Its inbox. Each record is a list of `Message`. Anybody appends, without a condition.
 *
 * RUN is the id of the job with the incarnation of its topic. Values are JSON, and times are milliseconds since 1970.
 */

export type CallKind = 'step' | 'sleep' | 'waitFor' | 'children';

export interface StoredError {
  readonly name: string;
  readonly message: string;
  readonly stack?: string | undefined;
}

/** A part of a result that JSON cannot hold. The stored value has null there. */
export interface LostPart {
  /** Empty for the whole result. */
  readonly path: readonly (string | number)[];
  readonly reason: string;
  /** Set if the part is `undefined`, `NaN` or infinite, which a reader gets back. */
  readonly primitive?: string;
}

interface CallEntry {
  readonly name: string;
  readonly kind: CallKind;
  readonly startedMs: number;
  /** The attempts of a step that have ended. */
  readonly attempts?: number | undefined;
  readonly error?: StoredError | undefined;
}

/** A call waits: for its next attempt, its time, a signal or its children. */
export interface Begun extends CallEntry {
  readonly type: 'begun';
  readonly untilMs?: number | undefined;
  readonly signals?: readonly string[] | undefined;
  readonly children?: { readonly queue: string; readonly group: string; readonly ids: readonly string[] } | undefined;
}

/** A call has its outcome. Handlers get outcomes in the order of these entries. */
export interface Done extends CallEntry {
  readonly type: 'done';
  readonly finishedMs: number;
  readonly value?: unknown;
  readonly lost?: readonly LostPart[] | undefined;
  /** The index of the signal in the inbox that `waitFor` has used. */
  readonly used?: number | undefined;
  /** The outcomes of the children follow from this many messages of the inbox. They can be too large for an entry. */
  readonly messages?: number | undefined;
}

/** While this is the last entry, a message with one of these subjects must wake the job. */
export interface Parked {
  readonly type: 'parked';
  readonly subjects: readonly string[];
}

/** The job has died of these failed calls, which a redrive tries again. */
export interface Reset {
  readonly type: 'reset';
  readonly names: readonly string[];
}

export type NewEntry = Begun | Done | Parked | Reset;
/** `version` is that of the worker. */
export type Entry = NewEntry & { readonly version: number };

/** A signal, or the outcome of a child. */
export interface Message {
  readonly subject: string;
  readonly value?: unknown;
  readonly lost?: readonly LostPart[] | undefined;
  /** Set for a child that has failed. */
  readonly error?: string | undefined;
  /** Set for a signal. */
  readonly sentMs?: number | undefined;
  readonly id?: string | undefined;
}

/** The JSON in the header `ottla-parent` of a child. Other groups on the child's topic get the job too, and are not awaited. */
export type ParentHeader = readonly [queue: string, runId: string, subject: string, childGroup: string];
