import type { BackupLocation } from '@ottla/node';
import { notice } from '../output/print.ts';

/** A request that has waited less is not worth a line. */
const noticedWaitMs = 1000;
const noticeIntervalMs = 10_000;

/** The bucket of a command that needs no node, with the variables that a node reads. It prints a notice when it waits for the bucket. */
export function bucketLocation(url: string): BackupLocation {
  let noticedAtMs = -Infinity;
  return {
    url,
    accessKeyId: process.env['OTTLA_REMOTE_STORAGE_ACCESS_KEY_ID'],
    secretAccessKey: process.env['OTTLA_REMOTE_STORAGE_SECRET_ACCESS_KEY'],
    requestTimeoutMs: process.env['OTTLA_REMOTE_REQUEST_TIMEOUT_MS'],
    onRetry: ({ message }, waitedMs) => {
      if (waitedMs < noticedWaitMs || performance.now() - noticedAtMs < noticeIntervalMs) return;
      noticedAtMs = performance.now();
      notice(`trying again after ${Math.round(waitedMs / 1000)} s: ${message}`);
    },
  };
}
