/** The records of one key, in a topic with an index: the last one, the history, and the live view. */
import type { ReactNode } from 'react';
import { go, link, linkWith, useAddress } from '../address.ts';
import { ApiError, messageOf, path, useApi } from '../api.ts';
import { indexRefreshMs } from '../limits.ts';
import { counted, sentence } from '../text/format.ts';
import { Form, Menu, numberIn } from '../ui/fields.tsx';
import { Empty, Failure, Loading, Notice } from '../ui/states.tsx';
import { formatsIn } from './browse.ts';
import { type KeyPage, type Lookup, useKeyHistory } from './key-history.ts';
import { idOf } from './record.ts';
import { RecordTable } from './record-table.tsx';
import { changeView, Formats, LiveSwitch, PartitionMenu, useDraft, useRound } from './records.tsx';

const encodings = [
  ['text', 'Text'],
  ['hex', 'Hex'],
  ['base64', 'Base64'],
] as const;

const orders = [
  ['backward', 'Newest first'],
  ['forward', 'Oldest first'],
] as const;

export function ByKey({ topic, partitions }: { readonly topic: string; readonly partitions: number }): ReactNode {
  const { query } = useAddress();
  const [round, again] = useRound();
  // A read shows whether there is an index, and needs no right to describe configs.
  const { error } = useApi(path`api/v1/topics/${topic}/key?key=&partition=0`, indexRefreshMs);
  if (error instanceof ApiError && error.code === 'INVALID_CONFIG') return <NoIndex topic={topic} />;
  return (
    <>
      <Controls partitions={partitions} onLookUp={again} />
      {/* The address of the empty key has only its encoding. */}
      {query.has('key') || query.has('encoding') ? (
        <History topic={topic} round={round} retry={again} />
      ) : (
        <Empty title="Look up a key">Type the whole key to see its last record and its history.</Empty>
      )}
    </>
  );
}

function NoIndex({ topic }: { readonly topic: string }): ReactNode {
  return (
    <Empty title="This topic has no index by key">
      <p>
        To switch it on, set <code>key.index.enable</code> to <code>true</code> in its{' '}
        <a href={link(['topics', topic, 'configs'])}>configs</a>. The index includes the existing records. The topic can
        then get no more partitions.
      </p>
      <p>
        Without an index, search the <a href={link(['topics', topic, 'records'])}>records</a> with a filter such as{' '}
        <code>key = a1</code>.
      </p>
    </Empty>
  );
}

function Controls({ partitions, onLookUp }: { readonly partitions: number; readonly onLookUp: () => void }): ReactNode {
  const { query } = useAddress();
  const isLive = query.has('live');
  const [key, setKey] = useDraft('key');
  const [encoding, setEncoding] = useDraft('encoding', 'text');
  const [at, setAt] = useDraft('at');
  const lookUp = (): void => {
    changeView({ key, encoding, at });
    onLookUp();
  };
  return (
    <Form className="toolbar" run={lookUp}>
      <input
        type="search"
        className="grow"
        aria-label="Key"
        placeholder="The whole key"
        autoCapitalize="off"
        spellCheck={false}
        value={key}
        onChange={({ target }) => setKey(target.value)}
      />
      <Menu label="Encoding of the key" value={encoding} choices={encodings} onChoose={setEncoding} />
      <PartitionMenu partitions={partitions} />
      <Menu
        label="Order"
        value={orderIn(query)}
        disabled={isLive}
        choices={orders}
        onChoose={(order) => changeView({ order })}
      />
      <input
        type="number"
        min={0}
        aria-label="From position"
        placeholder="From position"
        disabled={isLive}
        value={at}
        onChange={({ target }) => setAt(target.value)}
      />
      <button type="submit">Look up</button>
      <LiveSwitch changes={{ key, encoding, order: undefined, at: undefined }} />
    </Form>
  );
}

const orderIn = (query: URLSearchParams): string => query.get('order') ?? 'backward';

function lookupIn(query: URLSearchParams, topic: string): Lookup {
  return {
    topic,
    key: query.get('key') ?? '',
    encoding: query.get('encoding') ?? 'text',
    partition: query.get('partition') ?? '',
    direction: query.get('direction') ?? orderIn(query),
    at: numberIn(query.get('cursor') ?? query.get('at') ?? ''),
    formats: formatsIn(query),
    isLive: query.has('live'),
  };
}

interface HistoryProps {
  readonly topic: string;
  readonly round: number;
  readonly retry: () => void;
}

function History({ topic, round, retry }: HistoryProps): ReactNode {
  const { query } = useAddress();
  const order = orderIn(query);
  const lookup = lookupIn(query, topic);
  const { page, error } = useKeyHistory(lookup, round);
  const { records = [], last } = page ?? {};
  return (
    <>
      <div className="toolbar thin">
        <Formats />
        {last && <a href={linkWith({ record: idOf(last) })}>Last record: position {last.offset}</a>}
        <span className="muted" role="status">
          {page && `${counted(records.length, 'record')} on this page`}
        </span>
        <div className="actions">
          <Turn page={page} lookup={lookup} to={order === 'backward' ? 'forward' : 'backward'} />
          <Turn page={page} lookup={lookup} to={order} />
        </div>
      </div>
      {page === undefined && (error === undefined ? <Loading /> : <Failure error={error} retry={retry} />)}
      {page && error !== undefined && <Notice>This may be out of date. {sentence(messageOf(error))}</Notice>}
      {page?.mayBeCut === true && (
        <Notice>Older records of this partition are deleted, so the key may have had more.</Notice>
      )}
      {last && records.length === 0 && <Empty title="No records here">There are records in the other direction.</Empty>}
      {page && !last && (
        <Empty title={lookup.isLive ? 'Waiting for records' : 'This key has no record'}>
          A key must match exactly, also in its case and spaces.
        </Empty>
      )}
      <RecordTable topic={topic} records={lookup.direction === order ? records : records.toReversed()} />
    </>
  );
}

interface TurnProps {
  readonly page: KeyPage | undefined;
  readonly lookup: Lookup;
  readonly to: string;
}

function Turn({ page, lookup, to }: TurnProps): ReactNode {
  const cursor = page && nextPosition(page, lookup, to);
  return (
    <button
      type="button"
      disabled={cursor === undefined}
      onClick={() => go(linkWith({ cursor, direction: to, live: undefined }))}
    >
      {to === 'forward' ? 'Newer' : 'Older'}
    </button>
  );
}

/** Where the next page in the direction `to` begins; undefined if there is none. */
function nextPosition({ records, isAtEnd, last }: KeyPage, { direction, at }: Lookup, to: string): number | undefined {
  const edge = to !== direction ? at : isAtEnd ? undefined : records.at(-1)?.offset;
  if (edge === undefined || last === undefined) return undefined;
  if (to === 'forward') return edge < last.offset ? edge + 1 : undefined;
  return edge > 0 ? edge - 1 : undefined;
}
