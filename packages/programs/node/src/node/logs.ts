/** Opens the partition logs of a node. */
import type { BrokerId, Platform, ResolvedSettings } from '@ottla/base';
import { brokerSettings, logSettingsOf } from '@ottla/broker';
import { JournalError, type LogManager, openLogManager } from '@ottla/log';
import { hasCapability, type MetadataAccess } from '@ottla/metadata-core';
import { NodeError } from './node-error.ts';

interface LogsOptions {
  readonly directory: string;
  readonly metadata: MetadataAccess;
  readonly resolved: ResolvedSettings;
  readonly nodeId: BrokerId;
}

export function openLogs(
  platform: Platform,
  { directory, metadata, resolved, nodeId }: LogsOptions,
): Promise<LogManager> {
  const { memory: shares, journalBytes } = brokerSettings(resolved);
  const journal = {
    bytes: journalBytes,
    heldBytesMax: shares.writeQueueBytes,
    randomness: platform.randomness.stream('journal'),
    isAllowed: () => hasCapability(metadata.image(), 'journal'),
  };
  return openLogManager({
    ports: platform,
    metrics: platform.metrics,
    directory,
    settingsOf: logSettingsOf(metadata, resolved, nodeId),
    tailCacheBytesMax: shares.tailCacheBytes,
    indexCacheBytesMax: shares.indexCacheBytes,
    readAheadBytesMax: shares.fileReadAheadBytes,
    journal: journalBytes === 0 || platform.files.isVolatile === true ? undefined : journal,
  }).catch((error: unknown) => {
    throw error instanceof JournalError ? new NodeError('dataDirectory', error.message, { cause: error }) : error;
  });
}
