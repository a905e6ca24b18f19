import { type Client, serdes } from 'ottla';
import { getOttla } from './ottla';
import { countVisit, sendEmail } from './tasks';

const shared = globalThis as { workers?: Client };

export async function startWorkers(): Promise<void> {
  const { node } = await getOttla();
  // After a hot reload, the previous client still runs your old code.
  await shared.workers?.close();
  const client = await node.connect();
  shared.workers = client;

  const emails = await client.queue<string>('emails', { keep: { completed: '1h' } });
  emails.work((job) => sendEmail(job.data));
  await emails.schedule('digest', { cron: '0 7 * * *' }, 'team@example.com');

  const admin = await client.admin();
  await admin.createTopics([{ name: 'visits' }], { ifNotExists: true });
  const visits = await client.consumer({
    groupId: 'statistics',
    valueDeserializer: serdes.string,
  });
  visits.subscribe(['visits']);
  visits.run({ eachRecord: (record) => countVisit(record.value) }).catch(console.error);
}
