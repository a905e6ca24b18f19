/** Opens the partition logs of a node. */
import { resolve } from 'node:path';
import type { BrokerId, Platform, ResolvedSettings } from '@ottla/base';
import { brokerSettings, logSettingsOf, scrubSettings } from '@ottla/broker';
import { type DeletionRule, JournalError, type LogManager, type LogVolume, openLogManager } from '@ottla/log';
import { hasCapability, type MetadataAccess } from '@ottla/metadata-core';
import { NodeError } from '../node-error.ts';

interface LogsOptions {
  readonly directory: string;
  readonly metadata: MetadataAccess;
  readonly resolved: ResolvedSettings;
  readonly nodeId: BrokerId;
  readonly usesSendfile: boolean;
  readonly deletionRule: DeletionRule | undefined;
  readonly volume: LogVolume | undefined;
  readonly rangeBytesMin: number | undefined;
}

/** Why Kafka clients get no batches by `sendfile` from this data directory; undefined if they do. */
export async function whyReadsAreCopied(
  { files }: Platform,
  resolved: ResolvedSettings,
  directory: string,
): Promise<string | undefined> {
  if (brokerSettings(resolved).readTrustMs === 0) return 'log.read.trust.ms is 0';
  return files.whyNoPages === undefined ? 'the records are in memory' : await files.whyNoPages(directory);
}

export function openLogs(
  platform: Platform,
  { directory, metadata, resolved, nodeId, rangeBytesMin, usesSendfile, deletionRule, volume }: LogsOptions,
): Promise<LogManager> {
  const { memory: shares, journalBytes, journalDirectory, readTrustMs, gatherMs } = brokerSettings(resolved);
  const mayUseDirectory = (): boolean => hasCapability(metadata.image(), 'journalDirectory');
  const journal = {
    bytes: journalBytes,
    heldBytesMax: shares.writeQueueBytes,
    randomness: platform.randomness.stream('journal'),
    isAllowed: () => hasCapability(metadata.image(), 'journal'),
    ownDirectory: journalDirectory === '' ? undefined : { path: resolve(journalDirectory), isAllowed: mayUseDirectory },
  };
  platform.metrics.reading(
    {
      name: 'ottla_log_sendfile_enabled',
      help: '1 if Kafka clients without TLS are sent stored batches with sendfile, 0 if all batches are copied. `ottla doctor` gives the reason.',
    },
    (report) => report(Number(usesSendfile)),
  );
  return openLogManager({
    ports: platform,
    metrics: platform.metrics,
    directory,
    settingsOf: logSettingsOf(metadata, resolved, nodeId),
    tailCacheBytesMax: shares.tailCacheBytes,
    indexCacheBytesMax: shares.indexCacheBytes,
    readAheadBytesMax: shares.fileReadAheadBytes,
    readBuffersBytes: shares.responseBytes,
    trustMs: usesSendfile ? readTrustMs : 0,
    rangeBytesMin,
    deletionRule,
    volume,
    scrub: {
      ...scrubSettings(resolved),
      randomness: platform.randomness.stream('scrub'),
      isAllowed: () => hasCapability(metadata.image(), 'replicaRepairs'),
    },
    gatherMs,
    journal: journalBytes === 0 || platform.files.isVolatile === true ? undefined : journal,
  }).catch((error: unknown) => {
    throw error instanceof JournalError ? new NodeError('dataDirectory', error.message, { cause: error }) : error;
  });
}
