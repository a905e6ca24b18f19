import { TestDriver, Topology } from 'ottla/streams';

const topology = new Topology();
const deadlines = topology.store<string, number>('deadlines');
topology
  .stream('readings')
  .process<string, string>({
    name: 'watch',
    stores: [deadlines],
    record: (sensor, _reading, context) => {
      if (sensor === null) return;
      const store = context.store(deadlines);
      const [previous, next] = [store.get(sensor), context.wallMs + 60_000];
      if (previous !== undefined) context.cancelWallTimer(sensor, previous);
      context.setWallTimer(sensor, next);
      store.put(sensor, next);
    },
    wallTimer: (sensor, context) => {
      context.store(deadlines).delete(sensor);
      // Without the third argument, the alarm would have the event time, which is that of the last record.
      context.forward(sensor, 'has been silent for a minute', context.wallMs);
    },
  })
  .to('alarms');

const driver = new TestDriver(topology);
driver.write('readings', { key: 'attic', value: '21' });
driver.write('readings', { key: 'cellar', value: '12' });
driver.advanceTime(45_000);
driver.write('readings', { key: 'attic', value: '22' });
driver.restart();
driver.advanceTime(15_000);
for (const { key, value } of driver.read('alarms')) console.log(key, value);
