/**
 * The size of V8's young generation in a node's process. gRPC receives messages in short-lived buffers, whose memory
 * counts as used until the young generation is collected. If V8 lets the young generation grow without a bound, this
 * happens so rarely that the buffers cause full collections instead. An embedded node does not change the process of its host.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

const semiSpaceBytesMax = 8 * 1024 * 1024;
/**
 * A node counts as busy after `collectionsMin` collections in a row, at most `pauseMsMax` apart. Only then may the young generation grow.
 */
const load = { collectionsMin: 5, pauseMsMax: 2_000 };

/**
 * Call it before the node starts to work. The limit itself (`--max-semi-space-size`) is fixed at the start of the process,
 * but V8 reads the growth factor at each growth. The factor cannot simply stay at 1: V8 shrinks the young generation of
 * an idle node to 1 MiB, and at that size, later writes to 100 partitions are a quarter slower.
 */
export function boundYoungGeneration(): void {
  let factor = 0;
  let collectedMs = 0;
  let collections = 0;
  const adapt = (): void => {
    const nowMs = performance.now();
    collections = nowMs - collectedMs < load.pauseMsMax ? collections + 1 : 0;
    collectedMs = nowMs;
    const wanted =
      collections < load.collectionsMin ? 1 : Math.max(1, Math.round(semiSpaceBytesMax / semiSpaceBytes()));
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  };
  adapt();
  // Only a collection changes the size.
  new PerformanceObserver(adapt).observe({ entryTypes: ['gc'] });
}

function semiSpaceBytes(): number {
  const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  return space === undefined ? semiSpaceBytesMax : space.space_used_size + space.space_available_size;
}
