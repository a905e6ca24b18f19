/**
 * Authorizes the requests about a pair of clusters ("sites"): a primary, and a standby that copies it and can take over. The work is done
 * by the `standby` package, which only a paired node loads.
 */
import { ErrorCode, messageOf, type RpcCallInfo, RpcError, type RpcStream } from '@ottla/base';
import { type Caller, type Client, clusterResource } from '@ottla/login';
import {
  effectiveConfigOf,
  emptyImage,
  noMetadataLeader,
  topicConfigDeclarations,
  topicConfigValue,
} from '@ottla/metadata-core';
import { failure, type PointHolds, type Submitted } from '@ottla/partitions';
import { type ChangeSiteRequest, type DescribeStandbyResponse, type PairSiteRequest, sitesService } from '@ottla/rpc';
import type { PeerCallServer } from '../peers/peer-call-server.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { ServiceContext } from '../service-context.ts';
import { SiteVolumes, type SiteVolumesContext } from './site-volumes.ts';

/** The parts of a broker that the `standby` package uses. */
export interface StandbyParts extends ServiceContext<'clock' | 'nodeId' | 'metadata' | 'partitions'> {
  readonly holds: PointHolds;
  readonly volumes: Pick<SiteVolumes, 'setAsideDirectory' | 'fullNodes'>;
  readonly logDirectory: string;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
  /** The settings that both sites must share, each as `name=value`. */
  readonly sharedSettings: readonly string[];
}

/** The `standby` package on one node. Its calls reject with an `RpcError`. */
export interface PairedNode {
  /** Resolves when a primary has asked whether it was replaced, or after a bounded time. */
  start(): Promise<void>;
  close(): void;
  describe(): Promise<Partial<DescribeStandbyResponse>>;
  pair(request: PairSiteRequest): Promise<void>;
  change(request: ChangeSiteRequest): Promise<void>;
  /** Whether the call has the secret of the pair. */
  admits(call: RpcCallInfo): boolean;
  /** Resolves with the last response. A method with several writes the earlier ones to `stream`. */
  serve(path: string, request: unknown, call: RpcCallInfo, stream: RpcStream<unknown>): Promise<unknown>;
}

interface StandbyContext
  extends Omit<StandbyParts, 'sharedSettings' | 'volumes'>,
    SiteVolumesContext,
    ServiceContext<'admission' | 'defaults'> {
  readonly standby?: ((parts: StandbyParts) => Promise<PairedNode>) | undefined;
}

/** The name of the other site in the audit log. It has no permissions. */
const otherSite = { kind: 'user', name: '(other site)' } as const;
const auditedCalls = new Map([
  [sitesService.closeSite.path, 'standby.close'],
  [sitesService.replaceSite.path, 'standby.replace'],
]);

export class StandbyService {
  readonly #context: StandbyContext;
  readonly #volumes: SiteVolumes;
  #loading: Promise<PairedNode> | undefined;
  #running: PairedNode | undefined;
  #isClosed = false;

  constructor(context: StandbyContext) {
    this.#context = context;
    this.#volumes = new SiteVolumes(context);
  }

  /** Checks the secret of a call from the other site. Returns its handler, or undefined if it is refused. */
  admit(
    client: Client,
    path: string,
    call: RpcCallInfo,
  ): ((request: unknown, stream: RpcStream<unknown>) => Promise<unknown>) | undefined {
    const { audit } = this.#context.admission;
    const node = this.#running;
    if (node?.admits(call) !== true) {
      if (!this.#isClosed) audit.loginFailed(client, { mechanism: 'pair', reason: 'not the secret of the pair' });
      return undefined;
    }
    audit.loggedIn(client, otherSite);
    return async (request, stream) => {
      const response = await node.serve(path, request, call, stream);
      const action = auditedCalls.get(path);
      if (action !== undefined)
        audit.changed({ principal: otherSite, host: client.host, listener: 'grpc', clientId: '' }, action);
      return response;
    };
  }

  /** Loads the `standby` package if the cluster is paired. Never rejects; after a failure, the next call tries again. */
  async loadIfPaired(): Promise<void> {
    const { metadata, logger } = this.#context;
    if (metadata.image().standby === undefined) return;
    await this.#load().catch((error: unknown) => logger.error('standby.load.failed', { reason: messageOf(error) }));
  }

  close(): void {
    this.#isClosed = true;
    this.#running?.close();
    this.#running = undefined;
  }

  describe(caller: Caller): Promise<Submitted<DescribeStandbyResponse>> {
    const { metadata, defaults } = this.#context;
    return this.#authorized(caller, 'describe', async () => {
      const image = metadata.image();
      const isTiered = (name: string): boolean =>
        topicConfigValue(image, name, defaults, topicConfigDeclarations.remoteStorageEnable);
      const [site, files] = await Promise.all([
        image.standby && this.#load().then((node) => node.describe()),
        this.#volumes.files(),
      ]);
      return {
        ...unpaired,
        clusterId: image.cluster.clusterId,
        settings: this.#sharedSettings(),
        tieredTopics: [...image.topicIds.keys()].filter(isTiered).length,
        ...files,
        ...site,
      };
    });
  }

  pair(caller: Caller, request: PairSiteRequest): Promise<Submitted<Record<string, never>>> {
    return this.#authorized(caller, 'pair', async () => {
      const { otherClusterId, isStandby, validateOnly } = request;
      await (await this.#load()).pair(request);
      if (!validateOnly) this.#context.admission.audit.changed(caller, 'standby.pair', { otherClusterId, isStandby });
      return {};
    });
  }

  change(caller: Caller, request: ChangeSiteRequest): Promise<Submitted<Record<string, never>>> {
    return this.#authorized(caller, 'change', async () => {
      const { action, ...fields } = request;
      await (await this.#load()).change(request);
      this.#context.admission.audit.changed(caller, `standby.${action}`, fields);
      return {};
    });
  }

  async #authorized<Reply>(
    caller: Caller,
    request: 'describe' | 'pair' | 'change',
    work: () => Promise<Reply>,
  ): Promise<Submitted<Reply>> {
    const operation = request === 'describe' ? 'describe' : 'alter';
    const refusal = this.#context.admission.refusal(caller, operation, clusterResource);
    if (refusal !== undefined) return failure(refusal);
    // A pairing waits for an election instead, because the other site may have its secret already.
    if (request !== 'pair' && !(await this.#context.metadata.caughtUp())) return failure(noMetadataLeader);
    try {
      return { ok: true, reply: await work() };
    } catch (error) {
      const isTransient = error instanceof RpcError && error.code === 'unavailable';
      if (!isTransient) return failure(ErrorCode.POLICY_VIOLATION, messageOf(error));
      // A change may have been committed. A description can be repeated, so the client can ask another node.
      return failure(operation === 'alter' ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_CONTROLLER, messageOf(error));
    }
  }

  /** The settings that both sites must share. Otherwise a promoted site could delete records early, or show them to everybody. */
  #sharedSettings(): string[] {
    const { defaults, admission } = this.#context;
    const configs = effectiveConfigOf(emptyImage, new Map(), defaults);
    return [
      ...['retention.ms', 'retention.bytes', 'cleanup.policy'].map((name) => `log.${name}=${configs.get(name)?.text}`),
      `ACLs=${admission.authorizer.isEnforced ? 'enforced' : 'not enforced'}`,
    ];
  }

  #load(): Promise<PairedNode> {
    this.#loading ??= this.#start().catch((error: unknown) => {
      this.#loading = undefined;
      throw error;
    });
    return this.#loading;
  }

  async #start(): Promise<PairedNode> {
    const { standby, clock, nodeId, metadata, partitions, holds, logDirectory, peers, server } = this.#context;
    if (standby === undefined) throw new Error('this broker was assembled without the code for a standby');
    const node = await standby({
      clock,
      nodeId,
      metadata,
      partitions,
      holds,
      volumes: this.#volumes,
      logDirectory,
      peers,
      server,
      sharedSettings: this.#sharedSettings(),
    });
    if (this.#isClosed) return node;
    this.#running = node;
    await node.start();
    return node;
  }
}

const unpaired = {
  phase: 'unpaired',
  era: 0,
  otherClusterId: '',
  otherAddresses: '',
  otherPhase: '',
  incomplete: [],
  remainingOffsets: 0,
  problems: [],
  setAsideRecords: 0,
  setAside: [],
  isStopped: false,
};
