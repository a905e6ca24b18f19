import { TestDriver, Topology } from 'ottla/streams';

const topology = new Topology();
topology
  .stream('page-views')
  .groupBy((_user, page) => page)
  .windowedBy({ sizeMs: 60_000, graceMs: 10_000, emit: 'final', late: (views) => views.to('late-views') })
  .count('views-by-minute')
  .toStream()
  .selectKey(({ key, start }) => `${key} in minute ${start / 60_000}`)
  .to('view-counts');

const driver = new TestDriver(topology);
// The view of second 59 is within the grace. That of second 70 closes the first minute, so that of second 30 is late.
for (const second of [5, 65, 59, 70, 30]) driver.write('page-views', { value: '/home', timestamp: second * 1_000 });
for (const { key, value } of driver.read('view-counts')) console.log(key, value);
console.log('late:', driver.read('late-views').length);
