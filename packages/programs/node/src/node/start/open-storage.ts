/**
 * The third phase of a start: check the clock, recover the logs, and read their mark. The clock comes first, because retention would
 * otherwise delete records by a wrong time.
 *
 * The *mark* is a rising number in the file `logs/mark`, which the broker also reports to the cluster. Suppose a broker is started from
 * yesterday's disk snapshot. Its mark is lower than the one that the cluster knows, so it counts as a broker that has lost records, and the
 * other replicas keep theirs.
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
  /** Keeps and reports the mark. Undefined for a single node that accepts no peers, because its logs have no other replicas. */
  readonly marker: DirectoryMarker | undefined;
  /** For `ottla doctor`: whether Kafka fetches use `sendfile`, and if not, the reason. */
  readonly readPath: { readonly usesSendfile: boolean; readonly reason: string };
}

export async function openStorage(start: Start, node: JoinedNode): Promise<NodeWithLogs> {
  const { platform, options, undo } = start;
  const { settings, directory } = options;
  const { identity, made: nodeMetadata } = node;
  const metadata = nodeMetadata.service;
  await checkClock(start, nodeMetadata);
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
  // The caller has created the schema workers, but they stop with the node.
  undo.add(async () => options.schemaWorkers?.close());
  undo.add(() => volumes.close());
  if (options.watchesVolumes === true) await volumes.start();
  const { sessionTimeoutMs } = brokerSettings(resolved);
  // A new node may create empty logs before it registers. These must not look like an older copy.
  const wasEmpty = nodeMetadata.facts().isNew && logs.topicIds.size === 0;
  const marker =
    nodeMetadata.peers !== undefined
      ? await DirectoryMarker.open({ platform, nodeId, metadata, logs, logDirectory, sessionTimeoutMs, wasEmpty })
      : undefined;
  undo.add(async () => marker?.close());
  return { ...node, logs, logDirectory, volumes, marker, readPath: { usesSendfile, reason: reason ?? '' } };
}

/**
 * Compares the clock with the time that the last run has saved, and keeps saving the time. A suspicious difference counts as a jump of the
 * clock, which pauses expiry. `clock.jump.wait.ms=0` turns this off.
 */
async function checkClock(
  { platform, options: { directory }, undo }: Start,
  nodeMetadata: NodeMetadata,
): Promise<void> {
  const { clock } = platform;
  if (clock instanceof NodeClock && clock.state.limits.waitMs > 0) {
    const isAdditionalBrokerOfHost = nodeMetadata.self.hostId !== undefined;
    await compareWithLastTime({ ...platform, clock }, directory, isAdditionalBrokerOfHost);
    undo.add(
      keepLastTime({ ...platform, clock }, directory, () => hasCapability(nodeMetadata.service.image(), 'clockChecks')),
    );
  }
}
