/** The growth of V8's heap in a process of Connect. */
import { setFlagsFromString } from 'node:v8';

/** Batches outlive the young generation. On a large machine, V8 would keep three times the live heap as garbage. */
export function boundHeapGrowth(): void {
  setFlagsFromString('--heap-growing-percent=50');
}
