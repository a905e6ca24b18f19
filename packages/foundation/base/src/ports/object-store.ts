import type { CancelSignal } from '../budget.ts';

/**
 * The objects below one prefix of a bucket. An object appears whole or not at all, and reads and listings see every change
 * that was confirmed before them. A key has segments of letters, digits, `.`, `-` and `_`, with `/` between them.
 *
 * Every failure is an `ObjectStoreError`. After `unavailable` a change may have happened, or may still happen. After its signal,
 * a request frees its memory and its connection as soon as it can. It calls `progressed` whenever bytes have moved, so that its caller can
 * tell a slow store from a silent one.
 */
export interface ObjectStore {
  /** The location of the objects, for messages. It contains no secret. */
  readonly url: string;
  /**
   * The last object for which the provider has announced a deletion, and the id of that lifecycle rule. A rule may have a filter, so
   * only another request for the same key can unset this.
   */
  readonly expiry?: { readonly key: string; readonly rule: string } | undefined;
  /** Stores the parts as one object, durably. They must not be changed until the promise settles. */
  put(key: string, parts: readonly Uint8Array[], signal?: CancelSignal, progressed?: () => void): Promise<void>;
  /** The same, but throws `alreadyExists` and changes nothing if the key has an object. */
  create(key: string, parts: readonly Uint8Array[], signal?: CancelSignal, progressed?: () => void): Promise<void>;
  /** The object, or the part of a range that it has. That part may be empty. Throws `notFound`. */
  get(key: string, range?: ObjectRange, signal?: CancelSignal, progressed?: () => void): Promise<Uint8Array>;
  /** Some of the next objects below `folder`, which ends with `/`, in ascending order. Empty if none follows `after`. */
  list(
    folder: string,
    after?: string,
    signal?: CancelSignal,
    progressed?: () => void,
  ): Promise<readonly ListedObject[]>;
  /** No error if the object is missing. */
  delete(key: string, signal?: CancelSignal, progressed?: () => void): Promise<void>;
  /** Releases the connections. Requests in flight may fail. */
  close(): void;
}

export interface ListedObject {
  readonly key: string;
  readonly bytes: number;
}

export interface ObjectRange {
  readonly position: number;
  /** At least 1. */
  readonly length: number;
}

/** What a client of S3 needs from the platform. */
export interface ObjectStoreTools {
  /** Runs `work`, which makes one file call at a time, when the node's own files leave room for it. */
  readonly scheduleFileCalls: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** Makes a closed file durable, or the names in a directory. */
  readonly syncPath: (path: string, kind: 'file' | 'directory') => Promise<void>;
  /** Repeats a call that Windows refuses while a reader has its file open. */
  readonly repeatWhileBusy: (call: () => Promise<void>) => Promise<void>;
  readonly crc32c: (bytes: Uint8Array, previous?: number) => number;
  /** Of the joined parts, in base64. */
  readonly md5: (parts: readonly Uint8Array[]) => string;
  /** Reads a file of the operator, such as the certificate of a CA. */
  readonly readText: (path: string) => Promise<string>;
  /** The variables of the process, which tell the AWS SDK where to get credentials. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}
