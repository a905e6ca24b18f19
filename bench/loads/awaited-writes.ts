/** A service that awaits one write of 200 bytes at a time, with a pause of 4 ms, while the benchmark gives the server other work. */
import { KafkaConnection } from '../lib/kafka-connection.ts';
import { Latencies, type Percentiles } from '../lib/latencies.ts';
import { sleep } from '../lib/pace.ts';
import { prepareBatch } from '../lib/prepared-batches.ts';
import { produceFrame, sendProduce } from '../lib/produce-frames.ts';
import { serve } from '../lib/serve.ts';

/** `stop` returns the latencies since `start`. */
export type AwaitedWritesCall =
  { readonly kind: 'start'; readonly port: number; readonly topic: string } | { readonly kind: 'stop' };

const pauseMs = 4;
let isStopped = false;
let running: Promise<Percentiles> | undefined;

serve(async (call: AwaitedWritesCall): Promise<Percentiles | undefined> => {
  isStopped = call.kind === 'stop';
  if (call.kind === 'stop') return running;
  running = write(await KafkaConnection.open(call.port), call.topic);
  return undefined;
});

async function write(connection: KafkaConnection, topic: string): Promise<Percentiles> {
  const frame = produceFrame(topic, [0], -1, prepareBatch(1, 200).bytes);
  const latencies = new Latencies();
  for (;;) {
    const startMs = performance.now();
    await sendProduce(connection, frame);
    // A stall counts for each write that was due during it.
    for (let ms = performance.now() - startMs; ms > 0; ms -= pauseMs) latencies.record(ms);
    if (isStopped) break;
    await sleep(pauseMs);
  }
  connection.close();
  return latencies.percentiles();
}
