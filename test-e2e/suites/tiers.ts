/** Tiered storage and the backup against SeaweedFS, behind a proxy that adds 30 ms to each request. */
import { objectStoreCases } from '../../packages/foundation/testing/src/contracts/object-store-cases.ts';
import { findSeaweedFs, SeaweedFs } from '../lib/seaweedfs.ts';
import { isChosen } from '../lib/settings.ts';
import { checkDisaster } from '../tiers/disaster.ts';
import { DistantBucket } from '../tiers/distant-bucket.ts';
import { checkVolume } from '../tiers/volume.ts';

/** Returns the problems. */
export async function runTiers(mebibytes: number): Promise<string[]> {
  const weed = await findSeaweedFs();
  if ('missing' in weed) {
    console.log(`SKIPPED ${weed.missing}`);
    return [];
  }
  const server = await SeaweedFs.started(weed.found);
  const bucket = await DistantBucket.before(server, 30);
  const cases = {
    contract: () => checkContract(bucket),
    volume: () => checkVolume(bucket, mebibytes),
    disaster: () => checkDisaster(bucket),
  };
  const problems: string[] = [];
  try {
    for (const [name, run] of Object.entries(cases).filter(([one]) => isChosen(one))) {
      const started = performance.now();
      await run().catch((error: unknown) => problems.push(`${name}: ${String(error).slice(0, 3000)}`));
      console.log(`${name}: ${((performance.now() - started) / 1000).toFixed(1)} s`);
    }
  } finally {
    bucket.close();
    await server.close();
  }
  return problems;
}

async function checkContract(bucket: DistantBucket): Promise<void> {
  for (const [index, [name, check]] of Object.entries(objectStoreCases).entries()) {
    const store = await bucket.open(`contract-${index}`);
    await check(store)
      .catch((error: unknown) => Promise.reject(new Error(`${name}: ${String(error)}`)))
      .finally(() => store.close());
  }
}
