/** What a node reports on its HTTP port, from before its start until its stop. */
import { type BrokerId, type Metrics, NetworkError } from '@ottla/base';
import { hostOf } from '@ottla/metadata-core';
import { type HttpListener, type HttpListenerSource, openHttpListener } from '../http/http-listener.ts';
import type { HttpSecurity } from '../http/http-security.ts';
import { NodeError } from '../node-error.ts';
import { httpApiOffBecause } from '../settings/http-api-off.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { AssembledNode } from './assemble.ts';
import type { HttpApi } from './http-api.ts';
import { absentReplicasText, outOfSyncText } from './not-ready-text.ts';
import type { StartWatch } from './start-watch.ts';

export class NodeStatus implements HttpListenerSource {
  readonly security: HttpSecurity;
  /** Undefined until the node has started. */
  node: AssembledNode | undefined;
  httpApi: HttpApi | undefined;
  isStopping = false;
  /** Why the node cannot continue. */
  failure: Error | undefined;
  readonly #settings: NodeSettings;
  readonly #watch: StartWatch;
  readonly #metrics: Metrics;

  constructor(settings: NodeSettings, watch: StartWatch, metrics: Metrics, security: HttpSecurity) {
    this.#settings = settings;
    this.#watch = watch;
    this.#metrics = metrics;
    this.security = security;
  }

  notReadyBecause(): string | undefined {
    const { node } = this;
    if (this.isStopping) return 'the node is stopping';
    if (this.failure !== undefined) return this.failure.message;
    if (node === undefined) return this.#watch.waitingFor;
    const removed = node.removedBecause();
    if (removed !== undefined) return removed;
    if (node.peerChecks.unreachableBecause !== undefined) return node.peerChecks.unreachableBecause;
    if (this.#settings.roles.includes('broker')) return node.broker.notReadyBecause;
    const hasLeader = node.metadata.quorum.local().leaderId >= 0;
    return node.broker.diskProblem ?? (hasLeader ? undefined : 'no leader of the metadata is known');
  }

  notServingBecause(): string | undefined {
    return this.#isServing ? undefined : this.notReadyBecause();
  }

  notInSyncBecause(): string | undefined {
    const { node } = this;
    const reason = this.notReadyBecause();
    if (reason !== undefined || node === undefined) return reason;
    const image = node.metadata.image();
    const { nodeId } = node.identity;
    return absentReplicasText(image, nodeId) ?? outOfSyncText(image.topics.values(), nodeId, (id) => hostOf(image, id));
  }

  async scrape(): Promise<string> {
    await this.node?.broker.measureGroups();
    return this.#metrics.scrape();
  }

  api(): ReturnType<HttpListenerSource['api']> {
    const off = httpApiOffBecause(this.#settings);
    if (off !== undefined) return { status: 404, reason: off };
    if (this.httpApi !== undefined && !this.isStopping && !this.#isWithdrawn) return this.httpApi;
    return { status: 503, reason: this.notReadyBecause() ?? 'the node is starting' };
  }

  /** A broker that is not fenced leads its partitions, also while the metadata has no leader. */
  get #isServing(): boolean {
    const { node } = this;
    if (this.failure !== undefined) return false;
    if (this.isStopping || node === undefined || node.removedBecause() !== undefined) return false;
    if (node.peerChecks.unreachableBecause !== undefined || this.#isWithdrawn) return false;
    return node.metadata.image().brokers.get(node.identity.nodeId as BrokerId)?.fenced === false;
  }

  /** A broker that has withdrawn because of its disk cannot see in its own metadata that it is fenced. */
  get #isWithdrawn(): boolean {
    return this.node?.broker.admission.openCalls.refusal !== undefined;
  }
}

/** Opens `http.port`. Throws a `NodeError` if it is in use. */
export async function openHttp(
  { host, httpPort }: Pick<NodeSettings, 'host' | 'httpPort'>,
  source: HttpListenerSource,
): Promise<HttpListener> {
  try {
    return await openHttpListener(host, httpPort, source);
  } catch (error) {
    if (error instanceof NetworkError && error.code === 'addressInUse')
      throw new NodeError('portInUse', error.message, { cause: error });
    throw error;
  }
}
