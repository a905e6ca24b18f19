/** Planted bugs in the metadata store. */

import type { KeyValueStores } from '@ottla/base';
import type { Plant } from '../world/plant.ts';
import { changedPort } from './changed-port.ts';

/** Metadata is reported as committed before it is synced. */
export const unsyncedMetadata: Plant = {
  name: 'unsynced-metadata',
  mistake: 'metadata is committed without a sync',
  keyValueStores: withoutSyncs,
};

export function withoutSyncs(stores: KeyValueStores): KeyValueStores {
  return {
    open: async (path) => {
      const store = await stores.open(path);
      return changedPort(store, { batch: (operations) => store.batch(operations, { sync: false }) });
    },
  };
}
