import { type ObjectStore, type Platform, wait } from '@ottla/base';
import { type HoldForPointRequest, HoldStep, peerPointsService } from '@ottla/rpc';
import type { Life } from '@ottla/testing';
import type { NodeStorage } from '@ottla/tiers';

type Peers = ConstructorParameters<typeof NodeStorage>[1]['peers'];

/** Long enough for a whole transaction, and shorter than the longest time for which a broker holds. */
const holdDelayMs = 500;

/**
 * For a backup point, each broker is asked to hold: to acknowledge no writes for a moment. This delays one in four of those requests, so
 * that the ends of the logs in a point are from different times.
 */
export function withLateHolds(peers: Peers, { timers, randomness }: Platform): Peers {
  const chance = randomness.stream('holds');
  return {
    call: async (to, method, request) => {
      const isHold =
        method.path === peerPointsService.holdForPoint.path && (request as HoldForPointRequest).step === HoldStep.hold;
      if (isHold && chance.uint32() % 4 === 0) await wait(timers, holdDelayMs);
      return peers.call(to, method, request);
    },
  };
}

/** The object store as one simulated process (`life`) sees it. After its end, sent requests still take effect, but it gets no responses. */
export function livingStore(store: ObjectStore, life: Life): ObjectStore {
  const guarded = <Result>(send: () => Promise<Result>): Promise<Result> =>
    life.ended ? new Promise(() => undefined) : life.guard(send());
  return {
    url: store.url,
    put: (key, parts) => guarded(() => store.put(key, parts)),
    create: (key, parts) => guarded(() => store.create(key, parts)),
    get: (key, range) => guarded(() => store.get(key, range)),
    list: (folder, after) => guarded(() => store.list(folder, after)),
    delete: (key) => guarded(() => store.delete(key)),
    close: () => undefined,
  };
}
