import type { RpcMethod } from '@ottla/base';
import { abortable, type Connection, OttlaClientError, RequestFailedError, wait } from '@ottla/client-core';
import { clusterService, mirrorsService } from '@ottla/rpc';
import { mirrorCallMsMax, mirrorRetries } from '../limits.ts';
import type { MirrorStatus } from './mirror-types.ts';

/** Sends the calls about links to the broker that serves them. */
export class LinkCalls {
  readonly platform: Connection['platform'];
  readonly #connection: Connection;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.platform = connection.platform;
  }

  async names(): Promise<readonly string[]> {
    return (await this.#connection.readAny(mirrorsService.listMirrors, {}, 'list the links')).names;
  }

  async status(name: string): Promise<MirrorStatus> {
    const { options, ...status } = await this.toCoordinator(
      mirrorsService.describeMirror,
      { name },
      `describe link ${name}`,
    );
    const { source: _, ...choice } = options ?? {};
    return { ...status, options: choice } as MirrorStatus;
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
    const timeoutMs = method.path === mirrorsService.describeMirror.path ? undefined : mirrorCallMsMax;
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
