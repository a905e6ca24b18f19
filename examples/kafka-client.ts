/** A Kafka client and the SDK with one topic of a running node: the same records through two listeners. */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { connect, serdes } from 'ottla';

const [kafkaServer = '127.0.0.1:9092', grpcServer = '127.0.0.1:9093'] = process.argv.slice(2);
const topic = 'example-listeners';

const kafka = new Kafka({ brokers: [kafkaServer], logLevel: logLevel.ERROR });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();
await producer.send({ topic, messages: [{ key: 'carol', value: '1 melon' }] });
await producer.disconnect();

const client = await connect({ bootstrapServers: grpcServer });
const consumer = await client.consumer({
  keyDeserializer: serdes.string,
  valueDeserializer: serdes.string,
});
consumer.assign(await consumer.partitionsFor(topic));
for (const { key, value } of await consumer.poll(5000)) console.log(key, value);
await client.close();
