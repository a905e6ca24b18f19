import { parkedRequestsMax } from '@ottla/partitions';
import {
  coordinationMemoryShare,
  fileReadAheadMemoryShare,
  indexCacheMemoryShare,
  metadataLogMemoryShare,
  parkedRequestBytes,
  parkedRequestsMemoryShare,
  readAheadMemoryShare,
  requestMemoryShare,
  requestObjectsMemoryShare,
  responseMemoryShare,
  tailCacheMemoryShare,
  uploadWindowMemoryShare,
  watchHistoryMemoryShare,
  writeQueueMemoryShare,
} from './limits.ts';

/** The shares of the node's memory. Together they are `memory.max.bytes`. */
export interface MemoryShares {
  /** Requests, from the frame to the response. */
  readonly requestBytes: number;
  /** The decoded objects of large requests. */
  readonly requestObjectBytes: number;
  /** Bytes that arrive while a connection waits for earlier responses. */
  readonly readAheadBytes: number;
  /** The HTTP/2 windows of busy producers. */
  readonly uploadWindowBytes: number;
  /** Fetched batches, from the log to the socket. */
  readonly responseBytes: number;
  /** The tail caches of all logs, which keep the newest batches in memory. */
  readonly tailCacheBytes: number;
  /** Bytes that are read ahead from the files of all logs. */
  readonly fileReadAheadBytes: number;
  /** The loaded indexes of closed segments. */
  readonly indexCacheBytes: number;
  /** The write queues of all logs. */
  readonly writeQueueBytes: number;
  /** The entries of the Raft log. */
  readonly metadataLogBytes: number;
  /** The revisions that are kept for resumed watches. */
  readonly watchHistoryBytes: number;
  /** Paths and values of all coordination keys. */
  readonly coordinationBytes: number;
  /** The number of waiting produce and fetch requests. */
  readonly parkedRequests: number;
}

/** Divides `memory.max.bytes`. */
export function memoryShares(memoryBytes: number): MemoryShares {
  const share = (part: number): number => Math.floor(memoryBytes * part);
  return Object.freeze({
    requestBytes: share(requestMemoryShare),
    requestObjectBytes: share(requestObjectsMemoryShare),
    readAheadBytes: share(readAheadMemoryShare),
    uploadWindowBytes: share(uploadWindowMemoryShare),
    responseBytes: share(responseMemoryShare),
    tailCacheBytes: share(tailCacheMemoryShare),
    fileReadAheadBytes: share(fileReadAheadMemoryShare),
    indexCacheBytes: share(indexCacheMemoryShare),
    writeQueueBytes: share(writeQueueMemoryShare),
    metadataLogBytes: share(metadataLogMemoryShare),
    watchHistoryBytes: share(watchHistoryMemoryShare),
    coordinationBytes: share(coordinationMemoryShare),
    parkedRequests: Math.min(parkedRequestsMax, Math.floor(share(parkedRequestsMemoryShare) / parkedRequestBytes)),
  });
}
