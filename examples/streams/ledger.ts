/** An event-sourced ledger. The log of entries is the truth; the balances are a view of it that can be rebuilt at any time. */
import { jsonTopic, Topology } from 'ottla/streams';

/** The key is the account. A withdrawal is negative. */
export const entries = jsonTopic<{ cents: number }>('ledger');

export const topology = new Topology();
export const balances = topology.store<string, number>('balances');
topology
  .stream(entries)
  .dropNulls()
  .process({
    name: 'book',
    stores: [balances],
    record: (account, entry, context) => {
      if (account === null) return;
      const store = context.store(balances);
      const balance = (store.get(account) ?? 0) + entry.cents;
      if (balance < 0) context.forward(account, entry);
      else store.put(account, balance);
    },
  })
  .to('refused-entries');
