/** Ottla's SDK over the gRPC listener, with its defaults (idempotent, acks=all). */
import { connect } from '@ottla/client';
import { valueOf } from '../lib/prepared-batches.ts';
import { serve } from '../lib/serve.ts';
import { ConsumeCount } from './consume-count.ts';
import { produceLoop } from './produce-loop.ts';
import { batchRecords, type ConsumeWork, type ProduceWork, type Work, type WorkOutcome } from './work.ts';

const pollMs = 1_000;

serve((work: Work) => (work.kind === 'consume' ? consume(work) : produce(work)));

async function produce(work: ProduceWork): Promise<WorkOutcome> {
  const client = await connect({ bootstrapServers: work.grpc, env: {} });
  const producer = await client.producer({ acks: 'all' });
  const record = { topic: work.topic, value: valueOf(work.recordBytes) };
  const records = Array.from({ length: batchRecords }, () => record);
  const outcome = await produceLoop(work, (done) => {
    const sent = work.kind === 'batches' ? producer.sendMany(records) : producer.send(record);
    void sent.then(() => done(), done);
  });
  await client.close();
  return outcome;
}

async function consume(work: ConsumeWork): Promise<WorkOutcome> {
  const client = await connect({ bootstrapServers: work.grpc, env: {} });
  const consumer = await client.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign([{ topic: work.topic, partition: 0 }]);
  const count = new ConsumeCount(work);
  while (!count.isComplete) count.received((await consumer.poll(pollMs)).length);
  const outcome = count.outcome();
  await client.close();
  return outcome;
}
