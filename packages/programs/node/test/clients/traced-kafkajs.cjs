// KafkaJS with OpenTelemetry's instrumentation, which patches the module loader and so needs a process of its own. It sends a question,
// waits for the response, and prints its spans.
const { KafkaJsInstrumentation } = require('@opentelemetry/instrumentation-kafkajs');
const { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } = require('@opentelemetry/sdk-trace-node');

const exporter = new InMemorySpanExporter();
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
new KafkaJsInstrumentation().enable();

const { Kafka, logLevel, Partitioners } = require('kafkajs');

async function main() {
  const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const consumer = kafka.consumer({ groupId: 'kafkajs', maxWaitTimeInMs: 50 });
  await Promise.all([producer.connect(), consumer.connect()]);
  await producer.send({ topic: 'questions', messages: [{ value: 'why' }] });
  await consumer.subscribe({ topic: 'answers', fromBeginning: true });
  await new Promise((resolve) => consumer.run({ eachMessage: async () => resolve() }));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
  const spans = exporter.getFinishedSpans().map((span) => ({
    name: span.name,
    ...span.spanContext(),
    parentId: span.parentSpanContext?.spanId,
    system: span.attributes['messaging.system'],
  }));
  console.log(JSON.stringify(spans));
}

main();
