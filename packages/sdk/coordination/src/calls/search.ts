/**
 * Searches for a node that responds. The nodes are asked one after another. The next one is asked when the previous one
 * has failed or has not responded for a moment, and the first response wins. So a silent node costs only a moment, and
 * a slow one can still be selected.
 */

import { RpcError, type Timer, type Timers } from '@ottla/base';
import { detach } from '@ottla/client-core';
import type { DescribeClusterResponse } from '@ottla/rpc';
import { nextProbeMs } from '../limits.ts';
import type { NodeStream } from './node-stream.ts';

/** A node that has responded, with its response. */
export interface Found {
  readonly stream: NodeStream;
  readonly cluster: DescribeClusterResponse;
}

export interface SearchOptions {
  readonly timers: Timers;
  /** False if the client was closed. */
  readonly isWanted: () => boolean;
}

/**
 * Resolves with an error if no node has responded: a refused login, which a dead node must not hide, or else the last one. `opens`
 * contains a function for each node, in order.
 */
export function search(
  opens: readonly (() => NodeStream)[],
  { timers, isWanted }: SearchOptions,
): Promise<Found | RpcError> {
  return new Promise((resolve) => {
    const requested: NodeStream[] = [];
    let next: Timer | undefined;
    let failures = 0;
    let refusal: RpcError | undefined;
    let isOver = false;
    const end = (result: Found | RpcError): void => {
      isOver = true;
      next?.cancel();
      resolve(result);
      for (const stream of requested) if (result instanceof RpcError || stream !== result.stream) stream.retire();
    };
    const probeNext = (): void => {
      next?.cancel();
      const open = opens[requested.length];
      if (!isWanted()) end(new RpcError('cancelled', 'the client was closed'));
      if (isOver || open === undefined) return;
      const stream = open();
      requested.push(stream);
      detach(
        timers,
        stream.probed.then((result) => {
          if (isOver) return;
          if (result instanceof RpcError && result.code === 'unauthenticated') refusal = result;
          if (!(result instanceof RpcError)) end({ stream, cluster: result });
          else if (++failures === opens.length) end(refusal ?? result);
          else probeNext();
        }),
      );
      next = timers.after(nextProbeMs, probeNext);
    };
    probeNext();
  });
}
