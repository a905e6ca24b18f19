/** How far V8 lets the heap grow between two full collections, in the processes that the command starts. */
import { subscribe } from 'node:diagnostics_channel';
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** For Connect. Batches outlive the young generation. On a large machine, V8 would keep three times the live heap as garbage. */
export function boundHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=50');
}

/** The heap growth to allow for receive buffers: twice what V8 lets young buffers take before it collects them. */
const bufferRoomBytes = 64 * 1024 * 1024;
const checkMs = 5_000;
/** V8's own largest step. */
const percentMax = 300;

/** Live readers from which the heap is kept tight. */
const manyReaders = 500;
const tightPercent = 20;
/** Full collections between two checks above which a tight heap costs too much time, as during bulk writes. It then gets room for a while. */
const tightCollectionsMax = 15;
const relaxedMs = 60_000;
/** A larger heap is never collected by force, because that would pause the node for too long. */
const forcedHeapBytesMax = 128 * 1024 * 1024;

/**
 * For a node. Idle live readers leave garbage slowly, and V8 would let it grow to three times their own memory. So the heap of a node with
 * many of them is kept tight.
 */
export function adaptHeapGrowth(needsRoomForBuffers: boolean): void {
  let hasManyReaders = false;
  let readers = 0;
  let readersAtLastCheck = 0;
  let collections = 0;
  let relaxedUntilMs = 0;
  // The current `--heap-growing-percent`; 0 leaves the choice to V8.
  let percent = 0;
  const adapt = (): void => {
    // On a fast machine, a wave of new readers causes that many collections by itself.
    const hasManyNewReaders = readers - readersAtLastCheck >= manyReaders;
    readersAtLastCheck = readers;
    if (!hasManyNewReaders && collections > tightCollectionsMax) relaxedUntilMs = performance.now() + relaxedMs;
    collections = 0;
    const usual = needsRoomForBuffers ? percentForBuffers() : 0;
    const wanted = hasManyReaders && performance.now() >= relaxedUntilMs ? tightPercent : usual;
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  };
  const observer = new PerformanceObserver((list) => {
    collections += list.getEntries().filter(isFullCollection).length;
  });
  subscribe('ottla.live.connections', (count) => {
    readers = count as number;
    // One reader that comes and goes must not force a collection each time.
    const isMany = readers >= (hasManyReaders ? manyReaders / 2 : manyReaders);
    if (isMany === hasManyReaders) return;
    hasManyReaders = isMany;
    if (isMany) observer.observe({ entryTypes: ['gc'] });
    else observer.disconnect();
    adapt();
    if (percent === tightPercent) collectSmallHeap();
  });
  adapt();
  setInterval(adapt, checkMs).unref();
}

/**
 * Forces a full collection, because a new percentage applies only from the next one. Until then, new sockets would be allocated among
 * garbage, and would keep its pages from being freed.
 */
function collectSmallHeap(): void {
  if (getHeapStatistics().used_heap_size > forcedHeapBytesMax) return;
  setFlagsFromString('--expose-gc');
  runInNewContext('globalThis.gc?.()');
  setFlagsFromString('--no-expose-gc');
}

function isFullCollection(entry: object): boolean {
  return (entry as { detail?: { kind?: number } }).detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}

/**
 * For a node of a cluster, or with a bucket. The buffers in which it receives count as growth of the heap. With a small heap they would start a full
 * collection every few megabytes, which took a third of a follower's time. A large heap keeps V8's own rule, which is 0.
 */
function percentForBuffers(): number {
  const percent = Math.min(percentMax, Math.round((100 * bufferRoomBytes) / getHeapStatistics().used_heap_size));
  return percent < 100 ? 0 : percent;
}
