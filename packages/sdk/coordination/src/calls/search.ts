/**
 * Searches for a node that responds. The nodes are asked one after another. The next one is asked when the previous one
 * has failed or has not responded for a moment, and the first response wins. So a silent node costs only a moment, and
 * a slow one can still be selected.
 */

import { RpcError, type Timer, type Timers } from '@ottla/base';
import { detach } from '@ottla/client-core';
import type { DescribeClusterResponse } from '@ottla/rpc';
import { nextProbeMs } from '../limits.ts';
import type { Lane } from './lane.ts';

/** A node that has responded, with its response. */
export interface Found {
  readonly lane: Lane;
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
export function search(opens: readonly (() => Lane)[], { timers, isWanted }: SearchOptions): Promise<Found | RpcError> {
  return new Promise((resolve) => {
    const requested: Lane[] = [];
    let next: Timer | undefined;
    let failures = 0;
    let refusal: RpcError | undefined;
    let isOver = false;
    const end = (result: Found | RpcError): void => {
      isOver = true;
      next?.cancel();
      resolve(result);
      for (const lane of requested) if (result instanceof RpcError || lane !== result.lane) lane.retire();
    };
    const probeNext = (): void => {
      next?.cancel();
      const open = opens[requested.length];
      if (!isWanted()) end(new RpcError('cancelled', 'the client was closed'));
      if (isOver || open === undefined) return;
      const lane = open();
      requested.push(lane);
      detach(
        timers,
        lane.probed.then((answer) => {
          if (isOver) return;
          if (answer instanceof RpcError && answer.code === 'unauthenticated') refusal = answer;
          if (!(answer instanceof RpcError)) end({ lane, cluster: answer });
          else if (++failures === opens.length) end(refusal ?? answer);
          else probeNext();
        }),
      );
      next = timers.after(nextProbeMs, probeNext);
    };
    probeNext();
  });
}
