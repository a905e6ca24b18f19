/** How far V8 lets the heap grow between two full collections, in the processes that the command starts. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** For Connect. Batches outlive the young generation. On a large machine, V8 would keep three times the live heap as garbage. */
export function boundHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=50');
}

/** Twice what V8 lets young buffers take before it collects them. */
const roomBytes = 64 * 1024 * 1024;
const checkMs = 5_000;
/** V8's own largest step. */
const percentMax = 300;

/**
 * For a node of a cluster, or with a bucket. The buffers in which it receives count as growth of the heap. With a small heap they would start a full
 * collection every few megabytes, which took a third of a follower's time. A large heap keeps V8's own rule, which is 0.
 */
export function leaveRoomForBuffers(): void {
  const adapt = (): void => {
    const percent = Math.min(percentMax, Math.round((100 * roomBytes) / getHeapStatistics().used_heap_size));
    setFlagsFromString(`--heap-growing-percent=${percent < 100 ? 0 : percent}`);
  };
  adapt();
  setInterval(adapt, checkMs).unref();
}
