/**
 * A node that reports what its own thread has spent since the last report: the most CPU time between two turns of its event loop, and the
 * most heap. Other programs on the machine change neither. It takes the path of the library as its argument.
 */
import { existsSync, readFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';

const { startNode } = await import(process.argv[2]);

/** Only Linux has the time of one thread. */
const ofThread = '/proc/thread-self/schedstat';
const cpuMs = existsSync(ofThread) ? () => Number.parseInt(readFileSync(ofThread, 'latin1'), 10) / 1e6 : () => 0;

const node = await startNode({
  memory: true,
  settings: {
    'http.token.secrets': 's'.repeat(32),
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
  },
});
let [lastMs, holdMs, heapBytes] = [cpuMs(), 0, 0];
function sample() {
  const nowMs = cpuMs();
  holdMs = Math.max(holdMs, nowMs - lastMs);
  heapBytes = Math.max(heapBytes, getHeapStatistics().used_heap_size);
  lastMs = nowMs;
}
setInterval(sample, 2);
process.on('message', () => {
  sample();
  process.send({ holdMs, heapBytes });
  [holdMs, heapBytes] = [0, 0];
});
process.on('disconnect', () => process.exit());
process.send({ httpPort: node.ports.http, grpcBootstrap: node.grpcBootstrap });
