/**
 * Keeps a node from serving with fewer protections than it or its cluster had. The metadata has those of the cluster, also for new nodes.
 * The file `protections` has those of this node: without its certificate it cannot reach the metadata, and would wait with an open peer port.
 */

import { FileSystemError, messageOf, type Platform, settingValue, succeeded, type Timer, wait } from '@ottla/base';
import type { NodeFinding } from '@ottla/broker';
import {
  hasCapability,
  type MetadataAccess,
  type MetadataImage,
  planReportProtections,
  type ReportProtections,
} from '@ottla/metadata-core';
import { writeFileAtomically } from '@ottla/raft-node';
import { protectionsRetryMs } from '../limits.ts';
import { invalidSettings } from '../node-error.ts';
import { configuredProtections, missingProtections, settingsBehind } from '../settings/listener-protections.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { storageSettings } from '../settings/storage-settings.ts';
import { tlsSettings } from '../settings/tls-settings.ts';
import { dataEntries } from './data-entries.ts';
import type { NodeIdentity } from './identity/identity.ts';
import type { StartWatch } from './start-watch.ts';

type Ports = Pick<Platform, 'files' | 'timers' | 'logger'>;

interface GuardedNode {
  readonly settings: NodeSettings;
  readonly directory: string;
  readonly identity: Pick<NodeIdentity, 'nodeId' | 'protections'>;
}

interface JoinedCluster {
  readonly metadata: MetadataAccess;
  readonly members: () => readonly number[];
}

const fileName = dataEntries.protections;
const { allowPlaintext, dropProtections } = tlsSettings;

export class ProtectionGuard {
  readonly #ports: Ports;
  readonly #node: GuardedNode;
  readonly #configured: readonly string[];
  /** The operator has opened this node for a while, as for a lost password. That neither adds nor removes a protection. */
  readonly #isSuspended: boolean;
  /** The content of the file. */
  #stored: readonly string[];

  private constructor(ports: Ports, node: GuardedNode, stored: readonly string[]) {
    this.#ports = ports;
    this.#node = node;
    this.#stored = stored;
    this.#configured = configuredProtections(node.settings);
    this.#isSuspended = node.settings.security.hasTls && settingValue(node.settings.resolved, allowPlaintext);
  }

  /** Call it before the peer port opens. Throws a `NodeError` if the node has lost a protection since its last start. */
  static async open(ports: Ports, node: GuardedNode): Promise<ProtectionGuard> {
    const bytes = await ports.files.readFile(`${node.directory}/${fileName}`).catch((error: unknown) => {
      if (error instanceof FileSystemError && error.code === 'notFound') return new Uint8Array();
      throw error;
    });
    const guard = new ProtectionGuard(ports, node, new TextDecoder().decode(bytes).match(/\S+/g) ?? []);
    guard.#mustHave(guard.#stored, 'it had before');
    return guard;
  }

  /** Call it with current metadata, before anything is served. Throws a `NodeError` if the cluster requires more. */
  check({ cluster }: MetadataImage): void {
    this.#mustHave(cluster.protections?.required ?? [], 'its cluster requires');
  }

  /** Stores the protections of a node that has started. Returns the function that ends later updates. */
  async remember(cluster: JoinedCluster, watch: StartWatch): Promise<() => Promise<void>> {
    const required = cluster.metadata.image().cluster.protections?.required ?? [];
    const missing = missingProtections([...required, ...this.#stored], this.#configured);
    const dropped = missing.filter((name) => this.#mayDrop(name));
    const reason = (): string => 'the cluster has not stored the protections of this node';
    await this.#writeFile(cluster.metadata.image());
    while (!(await watch.waitFor(reason, this.#report(cluster, dropped))))
      await watch.waitFor(reason, wait(this.#ports.timers, protectionsRetryMs));
    if (dropped.length > 0) this.#ports.logger.warn('security.protections_dropped', { protections: dropped.join() });
    return this.#configured.length === 0 ? () => Promise.resolve() : this.#keepUpdated(cluster);
  }

  findings({ metadata, members }: JoinedCluster): NodeFinding[] {
    const { required = [], nodes = [] } = metadata.image().cluster.protections ?? {};
    const findings: NodeFinding[] = [];
    const add = (level: NodeFinding['level'], found: string, remedy: string): void =>
      void findings.push({ level, check: 'protections', found, remedy });
    const stronger = nodes.filter(
      ({ nodeId, names }) => members().includes(nodeId) && missingProtections(names, this.#configured).length > 0,
    );
    const missing = missingProtections(
      stronger.flatMap(({ names }) => names),
      this.#configured,
    );
    if (missing.length > 0)
      add(
        'warning',
        `runs without ${missing.join(', ')}, unlike node ${stronger.map(({ nodeId }) => nodeId).join(', ')}`,
        `restart it with the security settings of the other nodes (compare ${settingsBehind(missing)})`,
      );
    const removeIt = 'remove the setting, and restart the node';
    if (this.#isSuspended && required.length + nodes.length > 0)
      add('warning', `${allowPlaintext.name} admits clients without TLS or a login to a secured cluster`, removeIt);
    if (settingValue(this.#node.settings.resolved, dropProtections).length > 0)
      add('warning', `${dropProtections.name} lets the node start with fewer protections`, removeIt);
    return findings;
  }

  #mustHave(wanted: readonly string[], origin: string): void {
    const missing = missingProtections(wanted, this.#configured);
    if (missing.every((name) => this.#mayDrop(name))) return;
    const given = settingValue(this.#node.settings.resolved, dropProtections);
    throw invalidSettings(
      `node ${this.#node.identity.nodeId} does not start, because its settings are missing protections that ${origin}: ${missing.join(', ')}. Start it with the cluster's security settings (check --config, ${settingsBehind(missing)}). To turn these protections off on purpose, start it once with --set ${dropProtections.name}=${[...new Set([...given, ...missing])].join()}`,
    );
  }

  #mayDrop(name: string): boolean {
    const { settings, identity } = this.#node;
    const isRestored = identity.protections !== undefined;
    if (isRestored && settingValue(settings.resolved, storageSettings.allowOpen)) return true;
    const given = settingValue(settings.resolved, dropProtections);
    return given.some((one) => one === 'all' || one === name || name.startsWith(`${one}.`));
  }

  /** Stores the protections again when the cluster changes, as when the feature level rises or a node without a protection is removed. */
  #keepUpdated(cluster: JoinedCluster): () => Promise<void> {
    const { timers, logger } = this.#ports;
    let timer: Timer | undefined;
    let writing = Promise.resolve();
    let isStopped = false;
    const update = (): void => {
      timer = undefined;
      writing = writing
        .then(() => this.#writeFile(cluster.metadata.image()))
        .catch((error: unknown) => logger.warn('security.protections_not_saved', { reason: messageOf(error) }));
      void this.#report(cluster, []).then((isStored) => (isStored ? undefined : schedule(protectionsRetryMs)));
    };
    const schedule = (delayMs: number): void => {
      if (!isStopped) timer ??= timers.after(delayMs, update);
    };
    const unsubscribe = cluster.metadata.subscribe((delta) => {
      if (delta.cluster !== undefined || delta.brokers.length > 0) schedule(0);
    });
    return () => {
      isStopped = true;
      unsubscribe();
      timer?.cancel();
      return writing;
    };
  }

  async #writeFile(image: MetadataImage): Promise<void> {
    const missing = missingProtections(this.#stored, this.#configured);
    const names = this.#isSuspended ? this.#stored.filter((name) => !missing.includes(name)) : this.#configured;
    if (!hasCapability(image, 'protections') || names.join() === this.#stored.join()) return;
    const bytes = new TextEncoder().encode(`${names.join('\n')}\n`);
    await writeFileAtomically(this.#ports.files, this.#node.directory, fileName, bytes);
    this.#stored = names;
  }

  /** Writes this node's protections to the metadata, if they have changed. Resolves with false if it must be repeated. */
  async #report({ metadata, members }: JoinedCluster, dropped: readonly string[]): Promise<boolean> {
    const { nodeId } = this.#node.identity;
    const names = this.#isSuspended ? [] : this.#configured;
    const report: ReportProtections = { kind: 'reportProtections', nodeId, names, dropped, members: members() };
    if (planReportProtections(metadata.image(), report).records.length === 0) return true;
    const result = await metadata.submit(report);
    return result.kind === 'committed' && succeeded(result.reply.outcome);
  }
}
