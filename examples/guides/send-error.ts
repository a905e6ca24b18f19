import { OttlaClientError, Producer } from 'ottla/producer';

const producer = new Producer({ bootstrapServers: '127.0.0.1:9093' });
try {
  await producer.send({ topic: 'invoices', value: new Uint8Array(2_000_000) });
} catch (error) {
  if (!(error instanceof OttlaClientError)) throw error;
  console.log(error.kafkaError, error.outcome);
}
await producer.close();
