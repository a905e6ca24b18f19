/** When a broker probes its disk. */
import { type BrokerId, silentLogger } from '@ottla/base';
import { emptyImage, type MetadataImage } from '@ottla/metadata-core';
import { createRecordingMetrics, VirtualTime } from '@ottla/testing';
import { expect, it } from 'vitest';
import { DiskWatch, type DiskWatchOptions } from '../../src/disk/disk-watch.ts';

/** The only broker of its cluster, on a disk that hangs. */
function startWatch(): { time: VirtualTime; watch: DiskWatch; brokers: Map<number, object>; probes: () => number } {
  const time = new VirtualTime();
  const brokers = new Map<number, object>([[1, {}]]);
  let probes = 0;
  const watch = new DiskWatch({
    nodeId: 1 as BrokerId,
    metadata: { image: () => ({ ...emptyImage, brokers }) as unknown as MetadataImage },
    platform: { clock: time.clock, timers: time.timers, logger: silentLogger, metrics: createRecordingMetrics() },
    peers: {} as unknown as DiskWatchOptions['peers'],
    server: { handle: () => undefined } as unknown as DiskWatchOptions['server'],
    timeoutMs: 10_000,
    probeDisk: (calling) => {
      probes += 1;
      calling('/data');
      return new Promise(() => undefined);
    },
    withdraw: () => undefined,
    rejoin: () => undefined,
  });
  watch.start();
  return { time, watch, brokers, probes: () => probes };
}

it('the only broker writes no probe until a second broker registers', async () => {
  const { time, watch, brokers, probes } = startWatch();
  await time.advance(60_000);
  expect(probes()).toBe(0);

  brokers.set(2, {});
  await time.advance(12_000);

  expect(watch.problem).toContain('the disk of /data has not answered');
});

it('the only broker finds its hung disk if it is monitored', async () => {
  const { time, watch } = startWatch();

  expect(watch.problem).toBeUndefined();
  await time.advance(12_000);

  expect(watch.problem).toContain('the disk of /data has not answered');
});
