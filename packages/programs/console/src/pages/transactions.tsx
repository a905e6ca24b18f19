/** Open transactions, and the partitions in which they hold readers back. */

import type { ReactNode } from 'react';
import { path, send, useApi } from '../api.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { count, duration, exactDuration, time } from '../text/format.ts';
import { zoned } from '../time-zone.ts';
import { Action } from '../ui/dialog.tsx';
import { Card, NameLink, Page } from '../ui/page.tsx';
import { Badge } from '../ui/states.tsx';
import { LoadedList } from '../ui/table.tsx';

export function TransactionsPage(): ReactNode {
  const all = useApi<RestResponse<'listTransactions'>>('api/v1/transactions');
  const blocking = useApi<RestResponse<'listBlockingTransactions'>>('api/v1/transactions/blocking');
  return (
    <Page title="Transactions">
      <Card title="Open transactions">
        <LoadedList
          noun="transactions"
          query={all}
          rowsOf={({ transactions }) => transactions.filter(({ state }) => /^(Ongoing|Prepare)/.test(state))}
          incompleteOf={({ incompleteBecause }) => incompleteBecause}
          textOf={({ transactionalId }) => transactionalId}
          hint="No producer has one open at this moment."
          columns={[
            ['Transactional id', ({ transactionalId }) => visible(transactionalId), 'wide'],
            ['State', ({ state }) => <Badge tone="accent">{state}</Badge>],
            [zoned('Began'), ({ startTimeMs }) => time(startTimeMs), 'number'],
            ['Timeout', ({ timeoutMs }) => exactDuration(timeoutMs), 'number'],
            ['Actions', ({ transactionalId }) => <Abort id={transactionalId} />, 'actions'],
          ]}
        />
      </Card>
      <Card title="Partitions whose readers wait">
        <LoadedList
          noun="partitions"
          query={blocking}
          rowsOf={({ transactions }) => transactions}
          incompleteOf={({ incompleteBecause }) => incompleteBecause}
          textOf={({ topic, partition }) => `${topic}-${partition}`}
          hint="No open transaction holds consumers of committed records back."
          columns={[
            ['Topic', ({ topic }) => <NameLink to="topics" name={topic} />],
            [
              'Transactional id',
              ({ transactionalId }) =>
                transactionalId === undefined ? <Badge tone="warning">unknown</Badge> : visible(transactionalId),
              'wide',
            ],
            ['Partition', ({ partition }) => partition, 'number'],
            ['At offset', ({ startOffset }) => count(startOffset), 'number'],
            ['For', ({ blockingMs }) => duration(blockingMs), 'number'],
          ]}
        />
      </Card>
    </Page>
  );
}

function Abort({ id }: { readonly id: string }): ReactNode {
  const run = async (): Promise<string> => {
    const { aborted } = await send<RestResponse<'abortTransaction'>>('POST', path`api/v1/transactions/${id}/abort`);
    return aborted ? `Aborted the transaction of ${id}.` : `The transaction of ${id} had ended already.`;
  };
  const loss =
    'The records and offsets of the transaction that is open now are discarded. Its producer gets an error, and can begin another one.';
  return (
    <Action
      label="Abort"
      needs={[['write', 'transactionalId', id]]}
      about={id}
      variant="quiet danger"
      title={`Abort the transaction of ${id}`}
      loss={loss}
      run={run}
    />
  );
}
