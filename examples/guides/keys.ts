import { absent, Coordination, textOf } from 'ottla/coordination';

const coordination = new Coordination({ bootstrapServers: '127.0.0.1:9093' });
const seen = await coordination.put('/config/greeting', 'hello');
await coordination.compareAndSet('/config/greeting', seen, 'hello, world');
await coordination.transaction({
  conditions: [absent('/config/language')],
  operations: [{ kind: 'put', path: '/config/language', value: 'en' }],
});
for await (const key of coordination.list('/config/')) console.log(key.path, textOf(key));
await coordination.close();
