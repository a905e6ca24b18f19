import { defineTopic } from 'ottla/schemas';
import { z } from 'zod';

const signups = defineTopic('signups', { value: z.object({ email: z.email() }) });
const producer = signups.producer({ bootstrapServers: '127.0.0.1:9093' });
await producer.send({ value: { email: 'ann@example.com' } });
await producer.close();
