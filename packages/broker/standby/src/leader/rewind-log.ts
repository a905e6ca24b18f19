/**
 * The leader's part of a rewind, in which a standby gives up the records that its primary has lost. If both logs are equal up to offset 60,
 * and the standby's ends at 100, the leader sets 60 to 99 aside in a file and truncates its log. If they share no batch, it sets the whole log
 * aside. It finds that offset by comparing batch headers with the primary. The next leader can repeat each step.
 */
import { type NetworkAddress, type Offset, releaseAll } from '@ottla/base';
import { batchEndOffset, batchHeaderBytes } from '@ottla/record-batch';
import { sitesService } from '@ottla/rpc';
import { afterComparison, startSearch } from '../core/shared-end.ts';
import { rewindPrefix } from '../set-aside-files.ts';
import type { SiteClient } from '../site-client.ts';
import type { LedLog } from './led-log.ts';

/** `address` is that of the partition's leader on the primary. Without one, the primary has no such partition. */
export async function rewindLog(led: LedLog, client: SiteClient, address: NetworkAddress | undefined): Promise<void> {
  const { cut, partition } = led;
  const prefix = rewindPrefix(led.job.site);
  if (address === undefined) {
    if (partition.records.startOffset < partition.log.startOffset) led.mustNotBeUploaded(0);
    await led.setAside(0, prefix);
    return;
  }
  // A follower that returned later would compare only leader epochs, and could so keep the removed records.
  led.mustHaveAllReplicas();
  let search = startSearch(led.facts, cut);
  while (search.nextOffset !== undefined)
    search = afterComparison(search, await endOfEqualBatch(led, client, address, search.nextOffset));
  const { sharedEnd } = search;
  const isEmptyAtStart =
    partition.records.startOffset === cut.startOffset && partition.log.endOffset === cut.startOffset;
  if (sharedEnd === undefined && !isEmptyAtStart) {
    led.mustNotBeUploaded(0);
    await led.setAside(0, prefix);
    await led.truncate('startAt', cut.startOffset);
  } else if (sharedEnd !== undefined && sharedEnd < partition.log.endOffset) {
    led.mustNotBeUploaded(sharedEnd);
    await led.setAside(sharedEnd, prefix);
    await led.truncate('truncateTo', sharedEnd);
  }
  await led.replicated();
  led.mustHaveAllReplicas();
}

/** The end of the batch at `offset` if both sites have it. Equal headers suffice: they have the offsets, the epoch and the CRC of the rest. */
async function endOfEqualBatch(
  led: LedLog,
  client: SiteClient,
  address: NetworkAddress,
  offset: number,
): Promise<number | undefined> {
  const own = await readHeader(led, offset);
  if (own === undefined) return undefined;
  const endOffset = batchEndOffset(own, 0);
  if (endOffset > led.cut.endOffset) return undefined;
  // The request describes an empty log, so the primary reports no divergence, and sends the batches of this narrow range.
  const read = {
    cut: { ...led.cut, startOffset: offset, endOffset },
    endOffset: 0,
    lastEpoch: -1,
    removedTombstonesEnd: 0,
  };
  const first = { header: undefined as Uint8Array | undefined, problem: '' };
  await client.stream(address, sitesService.readSiteBatches, { reads: [read] }, ({ results: [result] }) => {
    first.header ??= result && Uint8Array.from(result.batches.subarray(0, batchHeaderBytes));
    first.problem ||= result?.problem ?? '';
    return Promise.resolve();
  });
  if (first.problem !== '') throw led.error(`on the primary, ${first.problem}`);
  return first.header !== undefined && Buffer.compare(first.header, own) === 0 ? endOffset : undefined;
}

async function readHeader(led: LedLog, offset: number): Promise<Uint8Array | undefined> {
  const { records, log } = led.partition;
  led.mustLead();
  const request = { endOffsetMax: log.endOffset, bytesMax: 1, minOneBatch: true, readAhead: false };
  const read = await records.read({ ...request, startOffset: offset as Offset });
  if (read.kind !== 'batches') throw led.error(`offset ${offset} cannot be read`);
  const header = read.chunks[0] && Uint8Array.from(read.chunks[0].subarray(0, batchHeaderBytes));
  releaseAll(read.bufferRefs);
  return header;
}
