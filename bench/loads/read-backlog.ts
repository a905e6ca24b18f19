/** Reads the first records of a partition with the SDK. */
import { Consumer } from '@ottla/consumer';
import { serve } from '../lib/serve.ts';

export interface Backlog {
  readonly bootstrapServers: string;
  readonly topic: string;
  readonly records: number;
}

serve(async ({ bootstrapServers, topic, records }: Backlog): Promise<number> => {
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  let count = 0;
  try {
    while (count < records) count += (await consumer.poll(1000)).length;
    return count;
  } finally {
    await consumer.close();
  }
});
