import * as openTelemetry from '@opentelemetry/api';
import { NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { Consumer, serdes } from 'ottla/consumer';

new NodeTracerProvider().register();

const consumer = new Consumer({
  bootstrapServers: '127.0.0.1:9093',
  autoOffsetReset: 'earliest',
  valueDeserializer: serdes.string,
  openTelemetry,
});
consumer.assign([{ topic: 'refunds', partition: 0 }]);
for await (const record of consumer) {
  await consumer.traceRecord(record, async () => {
    console.log(record.value, 'is in trace', openTelemetry.trace.getActiveSpan()?.spanContext().traceId);
  });
  break; // a real consumer goes on
}
await consumer.close();
