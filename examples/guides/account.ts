import { Admin } from 'ottla/admin';
import { ConflictError, KeyedTopic } from 'ottla/keys';

const connection = { bootstrapServers: '127.0.0.1:9093' };
const admin = new Admin(connection);
await admin.createTopics([{ name: 'accounts', configs: { 'key.index.enable': 'true' } }]);
const accounts = new KeyedTopic<{ amount: number }>('accounts', connection);

async function book(account: string, amount: number): Promise<string> {
  let balance = 0;
  let position: number | null = null;
  for (;;) {
    for await (const event of accounts.history(account, { after: position })) {
      balance += event.value.amount;
      position = event.position;
    }
    if (balance + amount < 0) return 'refused';
    try {
      await accounts.append(account, [{ value: { amount } }], { expected: position });
      return 'booked';
    } catch (error) {
      // After a conflict, read what the other writer has added, and decide again.
      if (!(error instanceof ConflictError) || error.outcome === 'unknown') throw error;
    }
  }
}

await book('ada', 100);
const results = await Promise.all([book('ada', -70), book('ada', -70)]);
console.log(results.sort().join(', '));
await Promise.all([accounts.close(), admin.close()]);
