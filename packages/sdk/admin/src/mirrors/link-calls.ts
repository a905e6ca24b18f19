import type { RpcMethod } from '@ottla/base';
import { abortable, type Connection, OttlaClientError, RequestFailedError, wait } from '@ottla/client-core';
import { clusterService, type DescribeMirrorRequest, mirrorsService, type PlannedPromotion } from '@ottla/rpc';
import { mirrorCallMsMax, mirrorRetries } from '../limits.ts';
import type { MirrorNotice, MirrorStatus } from './mirror-types.ts';

const noPreview: MirrorNotice = {
  kind: 'source',
  name: '',
  message: 'the broker that coordinates the mirrors is too old to say what a promotion leaves behind; upgrade it first',
  blocks: false,
  warns: true,
};

/** Sends the calls about links to the broker that serves them. */
export class LinkCalls {
  readonly platform: Connection['platform'];
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.platform = connection.platform;
  }

  async names(): Promise<readonly string[]> {
    return (await this.#connection.readAny(mirrorsService.listMirrors, {}, 'list the mirrors')).names;
  }

  async status(name: string, promotion?: PlannedPromotion): Promise<MirrorStatus> {
    const { options, isPreview, ...status } = await this.toCoordinator(
      mirrorsService.describeMirror,
      { name, promotion },
      `describe mirror ${name}`,
    );
    const { source: _, ...choice } = options ?? {};
    const notices = promotion === undefined || isPreview === true ? status.notices : [noPreview, ...status.notices];
    return { ...status, notices, options: choice } as MirrorStatus;
  }

  /** The first request is not repeated, so that a wrong address fails at once. */
  async toCoordinator<Request, Response>(
    method: RpcMethod<Request, Response>,
    request: Request,
    about: string,
  ): Promise<Response> {
    const find = async (): Promise<number> =>
      (await this.#connection.readAny(mirrorsService.listMirrors, {}, about)).coordinatorId;
    const first = await find();
    return this.retrying(async (isRetry) => this.toBroker(isRetry ? await find() : first, method, request, about));
  }

  async toBroker<Request, Response>(
    nodeId: number,
    method: RpcMethod<Request, Response>,
    request: Request,
    about: string,
  ): Promise<Response> {
    const { nodes } = await this.#connection.readAny(clusterService.describeCluster, {}, about);
    const node = nodes.find(({ id, host }) => id === nodeId && host !== '');
    if (node === undefined)
      throw new RequestFailedError(`${about}: no broker for it is in service`, { retriable: true });
    // All other calls wait for the source.
    const isStatus =
      method.path === mirrorsService.describeMirror.path && (request as DescribeMirrorRequest).promotion === undefined;
    const timeoutMs = isStatus ? undefined : mirrorCallMsMax;
    return this.#connection.callAt({ host: node.host, port: node.port, nodeId }, method, request, about, timeoutMs);
  }

  /** Repeats `call` while a failover may be the cause of its error. */
  async retrying<Result>(call: (isRetry: boolean) => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    let firstFailureMs: number | undefined;
    for (;;) {
      try {
        return await abortable(signal, () => call(firstFailureMs !== undefined));
      } catch (error) {
        const nowMs = this.platform.clock.monotonicMs();
        firstFailureMs ??= nowMs;
        if (!(error instanceof OttlaClientError && error.retriable) || nowMs - firstFailureMs > mirrorRetries.msMax)
          throw error;
      }
      await wait(this.platform.timers, mirrorRetries.pauseMs);
    }
  }
}
