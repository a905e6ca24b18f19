/** An application that keeps many objects on its heap, and reads a topic in a group. Its client has the default options. */
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { serve } from '../lib/serve.ts';
import { Meter } from './meter.ts';
import type { WorkOutcome } from './work.ts';

/** A process takes one such task, and needs `--expose-gc`. */
export interface ApplicationWork {
  readonly client: 'Ottla' | 'KafkaJS';
  readonly kafka: string;
  readonly grpc: string;
  readonly topic: string;
  readonly records: number;
  readonly recordBytes: number;
  readonly heapBytes: number;
}

export interface ApplicationOutcome extends WorkOutcome {
  readonly stallMsMax: number;
  readonly fullCollections: number;
}

type Handle = (value: Uint8Array | null) => void;

const orders: object[][] = [];

serve((work: ApplicationWork): Promise<ApplicationOutcome> => {
  fillHeap(work.heapBytes);
  return new Promise((resolve, reject) => {
    const read = work.client === 'Ottla' ? readWithOttla : readWithKafkaJs;
    read(work, measuringHandler(work, resolve)).catch(reject);
  });
});

/** It ends with a collection, so that the client does not pay for the garbage of the start. */
function fillHeap(heapBytes: number): void {
  if (gc === undefined) throw new Error('the application needs --expose-gc');
  do {
    while (process.memoryUsage().heapUsed < heapBytes)
      orders.push(
        Array.from({ length: 20_000 }, (_, number) => ({ number, customer: `c-${number}`, items: [number] })),
      );
    gc();
  } while (process.memoryUsage().heapUsed < 0.95 * heapBytes);
}

/** Measures from the first record to the last, so that joining the group does not count. */
function measuringHandler(work: ApplicationWork, done: (outcome: ApplicationOutcome) => void): Handle {
  const meter = new Meter();
  // `monitorEventLoopDelay` would miss the turn in which it is enabled, which has the first response.
  let tickMs = 0;
  let stallMsMax = 0;
  const tick = (): void => {
    const nowMs = performance.now();
    stallMsMax = Math.max(stallMsMax, nowMs - tickMs);
    tickMs = nowMs;
  };
  let fullCollections = 0;
  const collections = new PerformanceObserver((list) => {
    fullCollections += list.getEntries().filter(isFullCollection).length;
  });
  let seen = 0;
  return (value) => {
    if (value?.length !== work.recordBytes) throw new Error(`a value has ${value?.length} bytes`);
    if (seen === 0) {
      meter.restart();
      tickMs = performance.now();
      setInterval(tick, 1);
      collections.observe({ entryTypes: ['gc'] });
    }
    seen += 1;
    if (seen < work.records) return;
    meter.count(seen);
    const outcome = meter.outcome();
    // The current turn of the event loop counts only when it has ended.
    setTimeout(() => done({ ...outcome, stallMsMax, fullCollections }), 5);
  };
}

function isFullCollection(entry: object): boolean {
  return (entry as { detail?: { kind?: number } }).detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}

async function readWithOttla({ grpc, topic }: ApplicationWork, handle: Handle): Promise<void> {
  const { connect } = await import('@ottla/client');
  const client = await connect({ bootstrapServers: grpc, env: {} });
  const consumer = await client.consumer({ groupId: `application-${process.pid}`, autoOffsetReset: 'earliest' });
  consumer.subscribe([topic]);
  for await (const { value } of consumer) handle(value);
}

async function readWithKafkaJs({ kafka, topic }: ApplicationWork, handle: Handle): Promise<void> {
  const { Kafka, logLevel } = (await import('kafkajs')).default;
  const client = new Kafka({ brokers: [kafka], logLevel: logLevel.ERROR });
  const consumer = client.consumer({ groupId: `application-${process.pid}` });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: ({ message }) => {
      handle(message.value);
      return Promise.resolve();
    },
  });
}
