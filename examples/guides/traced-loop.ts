import * as openTelemetry from '@opentelemetry/api';
import { NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { connect, serdes } from 'ottla';

new NodeTracerProvider().register();

const client = await connect({ openTelemetry });
const consumer = await client.consumer({
  valueDeserializer: serdes.string,
});
consumer.assign([{ topic: 'refunds', partition: 0 }]);
for await (const record of consumer) {
  await consumer.traceRecord(record, async () => {
    console.log(record.value, 'is in trace', openTelemetry.trace.getActiveSpan()?.spanContext().traceId);
  });
  break; // a real consumer goes on
}
await client.close();
