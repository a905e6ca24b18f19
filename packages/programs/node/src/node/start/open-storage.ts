/**
 * The third phase of a start: check the clock, recover the logs, and read their mark. The clock comes first, because retention would
 * otherwise delete records by a wrong time.
 */
import type { BrokerId } from '@ottla/base';
import { brokerSettings, DirectoryMarker, NodeClock } from '@ottla/broker';
import type { LogManager } from '@ottla/log';
import { hasCapability } from '@ottla/metadata-core';
import { ownJournalDirectory } from '../disk-probe.ts';
import { compareWithLastTime, keepLastTime } from '../last-time.ts';
import { openLogs, whyReadsAreCopied } from '../logs.ts';
import type { NodeMetadata } from '../metadata.ts';
import { Volumes } from '../volumes.ts';
import type { JoinedNode } from './join.ts';
import type { Start } from './start.ts';

export interface NodeWithLogs extends JoinedNode {
  readonly logs: LogManager;
  readonly logDirectory: string;
  readonly volumes: Volumes;
  /** Shows the cluster whether the logs are an older copy. Undefined if no other node can join. */
  readonly marker: DirectoryMarker | undefined;
  readonly readPath: { readonly usesSendfile: boolean; readonly reason: string };
}

export async function openStorage(start: Start, node: JoinedNode): Promise<NodeWithLogs> {
  const { platform, options, undo } = start;
  const { settings, directory } = options;
  const { identity, made } = node;
  const metadata = made.service;
  await checkClock(start, made);
  const nodeId = identity.nodeId as BrokerId;
  const resolved = settings.resolved;
  const reason = await whyReadsAreCopied(platform, resolved, directory);
  const usesSendfile = reason === undefined;
  const volumes = new Volumes(platform, {
    dataDirectory: directory,
    journalDirectory: ownJournalDirectory(resolved),
    minFreeBytes: brokerSettings(resolved).minFreeBytes,
  });
  const logDirectory = `${directory}/logs`;
  const logs = await openLogs(platform, {
    volume: options.watchesVolumes === true ? volumes : undefined,
    directory: logDirectory,
    metadata,
    resolved,
    nodeId,
    usesSendfile,
    deletionRule: options.deletionRule,
    rangeBytesMin: options.rangeBytesMin,
  });
  undo.add(() => logs.close());
  undo.add(async () => options.schemaWorkers?.close());
  undo.add(() => volumes.close());
  if (options.watchesVolumes === true) await volumes.start();
  const { sessionTimeoutMs } = brokerSettings(resolved);
  const wasEmpty = made.facts().isNew && logs.topicIds.size === 0;
  const marker =
    made.peers !== undefined
      ? await DirectoryMarker.open({ platform, nodeId, metadata, logs, logDirectory, sessionTimeoutMs, wasEmpty })
      : undefined;
  undo.add(async () => marker?.close());
  return { ...node, logs, logDirectory, volumes, marker, readPath: { usesSendfile, reason: reason ?? '' } };
}

async function checkClock({ platform, options: { directory }, undo }: Start, made: NodeMetadata): Promise<void> {
  const { clock } = platform;
  if (clock instanceof NodeClock && clock.state.limits.waitMs > 0) {
    await compareWithLastTime({ ...platform, clock }, directory, made.self.hostId !== undefined);
    undo.add(keepLastTime({ ...platform, clock }, directory, () => hasCapability(made.service.image(), 'clockChecks')));
  }
}
