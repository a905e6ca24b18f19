/** The contract that every object store must satisfy. */
import type { ObjectStore } from '@ottla/base';
import { describe, it } from 'vitest';
import { objectStoreCases } from './object-store-cases.ts';

/** Declares the contract tests. `create` returns a store without objects. */
export function objectStoreContract(create: () => Promise<ObjectStore>): void {
  describe('the contract of the object store', () => {
    for (const [name, check] of Object.entries(objectStoreCases)) it(name, async () => check(await create()));
  });
}
