import { Kafka, logLevel, Partitioners } from 'kafkajs';

const kafka = new Kafka({ brokers: ['127.0.0.1:9092'], logLevel: logLevel.WARN });
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
await producer.connect();
await producer.send({ topic: 'fruit', messages: [{ key: 'carol', value: '1 melon' }] });
await producer.disconnect();

const consumer = kafka.consumer({ groupId: 'billing' });
await consumer.connect();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void consumer.disconnect());
await consumer.subscribe({ topic: 'fruit', fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => console.log(message.value?.toString()) });
