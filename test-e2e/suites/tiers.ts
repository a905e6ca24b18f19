/** Tiered storage and the backup against SeaweedFS, behind a proxy that adds 30 ms to each request. */

import { findSeaweedFs, SeaweedFs } from '../lib/seaweedfs.ts';
import { isChosen } from '../lib/settings.ts';
import { checkStoreContract } from '../lib/store-contract.ts';
import { checkDeletedTopic } from '../tiers/deleted-topic.ts';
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
    contract: () => checkStoreContract((prefix) => bucket.open(prefix)),
    volume: () => checkVolume(bucket, mebibytes),
    disaster: () => checkDisaster(bucket),
    'deleted-topic': () => checkDeletedTopic(bucket),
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
