/** The REST operations that list and abort transactions. */
import { flag, integer, list, members, type Operation, partitionNumber, text } from './operation.ts';

const producer = { producerId: integer(), producerEpoch: integer() };
const incomplete = { 'incompleteBecause?': text('Why transactions are missing.') };

export const transactionOperations: readonly Operation[] = [
  {
    id: 'listTransactions',
    method: 'get',
    path: '/transactions',
    rights: ['describe transactionalId'],
    isListing: true,
    summary: 'Lists the transactional ids, each with its open or last transaction.',
    response: members({
      transactions: list(
        members({ transactionalId: text(), state: text(), ...producer, timeoutMs: integer(), startTimeMs: integer() }),
      ),
      ...incomplete,
    }),
    run: ({ c }) => c.var.clients.admin.transactions.list(),
  },
  {
    id: 'listBlockingTransactions',
    method: 'get',
    path: '/transactions/blocking',
    rights: ['describe topic'],
    isListing: true,
    summary: 'Lists the oldest open transaction of each partition, at which `read_committed` consumers wait.',
    response: members({
      transactions: list(
        members({
          topic: text(),
          partition: partitionNumber,
          startOffset: integer(),
          ...producer,
          blockingMs: integer(),
          'transactionalId?': text(),
        }),
      ),
      ...incomplete,
    }),
    run: ({ c }) => c.var.clients.admin.transactions.listBlocking(),
  },
  {
    id: 'abortTransaction',
    method: 'post',
    path: '/transactions/{transactionalId}/abort',
    rights: ['write transactionalId'],
    summary: 'Aborts the open transaction of an id, as its timeout would.',
    response: members({ aborted: flag('False if none was open.') }),
    run: async ({ c, param }) => ({ aborted: await c.var.clients.admin.transactions.abort(param('transactionalId')) }),
  },
];
