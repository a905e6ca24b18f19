import type { ObjectStore } from '@ottla/base';
import type { Life } from '@ottla/testing';

/** The store as one process sees it: its requests go on after its end, but it gets no responses and makes no new ones. */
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
