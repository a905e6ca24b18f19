/** The records of a topic: where to begin, the filter, and the pages. */
import { type ReactNode, useEffect, useState } from 'react';
import { go, linkWith, type Parameters, useAddress } from '../address.ts';
import { messageOf } from '../api.ts';
import { count, counted, second, sentence } from '../text/format.ts';
import { timeHint, withZone, zoneName } from '../time-zone.ts';
import { Form, Menu, type Values } from '../ui/fields.tsx';
import { Badge, Empty, Failure, Loading, Notice } from '../ui/states.tsx';
import { formatsIn, type RecordPage, type Search, type Undecoded, useLive, useSearch } from './browse.ts';
import { Export, Resend } from './bulk.tsx';
import { oldestFirst, type ShownRecord } from './record.ts';
import { RecordTable, type Selection } from './record-table.tsx';

interface ViewProps {
  readonly topic: string;
  /** The partition, the filter and the formats. */
  readonly scope: Parameters;
}

const starts = [
  ['newest', 'Newest'],
  ['oldest', 'Oldest'],
  ['time', 'From a time'],
  ['offset', 'From an offset'],
] as const;

const formats = [
  ['auto', 'automatic'],
  ['schema', 'by schema'],
  ['int', 'integers'],
  ['uint', 'unsigned'],
  ['float', 'floats'],
  ['msgpack', 'MessagePack'],
  ['none', 'as stored'],
] as const;

const filterHelp =
  'A condition begins with key, value or header, as in value.city = "New York". Join conditions with the words and, or. All else is searched as text, also &&, || and not.';

export function Records({ topic, partitions }: { readonly topic: string; readonly partitions: number }): ReactNode {
  const { query } = useAddress();
  const [round, again] = useRound();
  const scope = { partition: query.get('partition') ?? '', filter: query.get('filter') ?? '', ...formatsIn(query) };
  return (
    <>
      <Controls partitions={partitions} onSearch={again} />
      {query.has('live') ? (
        <LiveView topic={topic} scope={scope} />
      ) : (
        <PagedView topic={topic} scope={scope} round={round} retry={again} />
      )}
    </>
  );
}

/** Returns a counter that triggers a reload, and a function that increments it. It also grows when the user produces a record. */
export function useRound(): readonly [number, () => void] {
  const [round, setRound] = useState(0);
  useEffect(() => {
    const again = (): void => setRound((before) => before + 1);
    addEventListener('produced', again);
    return () => removeEventListener('produced', again);
  }, []);
  return [round, () => setRound(round + 1)];
}

/** A field that follows the address when that changes, as with the browser's Back button. */
export function useDraft(name: string, fallback = ''): readonly [string, (value: string) => void] {
  const applied = useAddress().query.get(name) ?? fallback;
  const [draft, setDraft] = useState({ applied, value: applied });
  if (draft.applied !== applied) setDraft({ applied, value: applied });
  return [draft.value, (value) => setDraft({ applied, value })];
}

function Controls({ partitions, onSearch }: { readonly partitions: number; readonly onSearch: () => void }): ReactNode {
  const { query } = useAddress();
  const isLive = query.has('live');
  const [from, setFrom] = useDraft('from', 'newest');
  const [at, setAt] = useDraft('at');
  const [filter, setFilter] = useDraft('filter');
  const needsPosition = !isLive && (from === 'time' || from === 'offset');
  const search = (values: Values): void => {
    const typed = values('at').trim();
    changeView({ from, at: from === 'time' ? withZone(typed) : typed, filter });
    onSearch();
  };
  return (
    <Form className="toolbar" run={search}>
      <Menu
        label="Start"
        value={isLive ? 'newest' : from}
        disabled={isLive}
        choices={starts}
        onChoose={(value) => {
          setFrom(value);
          setAt('');
          if (value === 'newest' || value === 'oldest') changeView({ from: value, at: undefined });
        }}
      />
      {needsPosition && (
        <input
          name="at"
          aria-label={from === 'time' ? 'Time' : 'Offset'}
          placeholder={from === 'time' ? timeHint() : '120, or -10 before the end'}
          required
          value={at}
          onChange={({ target }) => setAt(target.value)}
        />
      )}
      <PartitionMenu partitions={partitions} />
      <input
        type="search"
        className="grow"
        aria-label="Filter records"
        placeholder="kettle, value.total > 100 (key = a1 or header.source ~ web)"
        value={filter}
        onChange={({ target }) => setFilter(target.value)}
      />
      <button type="submit">Search</button>
      <LiveSwitch changes={{ from: undefined, at: undefined }} />
    </Form>
  );
}

/** Changes the parameters of the address, and returns to the first page. */
export function changeView(changes: Parameters): void {
  go(linkWith({ cursor: undefined, direction: undefined, ...changes }));
}

export function PartitionMenu({ partitions }: { readonly partitions: number }): ReactNode {
  const choices = Array.from({ length: partitions }, (_, n) => [`${n}`, `Partition ${n}`] as const);
  return (
    <Menu
      label="Partition"
      value={useAddress().query.get('partition') ?? ''}
      choices={[['', 'All partitions'], ...choices]}
      onChoose={(partition) => changeView({ partition })}
    />
  );
}

export function LiveSwitch({ changes }: { readonly changes: Parameters }): ReactNode {
  const isLive = useAddress().query.has('live');
  const toggle = (): void => changeView({ ...changes, live: isLive ? undefined : 1 });
  return (
    <button type="button" className="live" aria-pressed={isLive} onClick={toggle}>
      Live
    </button>
  );
}

export function Formats(): ReactNode {
  const chosen = formatsIn(useAddress().query);
  return Object.entries({ keyFormat: 'Keys', valueFormat: 'Values' }).map(([name, parts]) => (
    <Menu
      key={name}
      className="format"
      label={`Format of ${parts.toLowerCase()}`}
      value={chosen[name]}
      choices={formats.map(([format, title]) => [format, `${parts}: ${title}`] as const)}
      onChoose={(format) => go(linkWith({ [name]: format === 'auto' ? undefined : format }))}
    />
  ));
}

function LiveView({ topic, scope }: ViewProps): ReactNode {
  const { records, shown, skipped, isEstimate, undecoded, error } = useLive(topic, scope);
  return (
    <>
      <div className="toolbar thin">
        <Formats />
        <span>{counted(shown, 'new record')} shown</span>
        <Badge tone={skipped > 0 ? 'warning' : 'neutral'}>
          {isEstimate === true && 'up to '}
          {count(skipped)} skipped
        </Badge>
        {skipped > 0 && <span className="muted">They came too fast. Switch Live off to page through all.</span>}
      </div>
      {error !== undefined && <Notice>{sentence(messageOf(error))}</Notice>}
      <Unsearched undecoded={undecoded} />
      {records === undefined && error === undefined && <Loading />}
      {records?.length === 0 && <Empty title="Waiting for records" />}
      <RecordTable topic={topic} records={records ?? []} isLive />
    </>
  );
}

function PagedView({
  topic,
  scope,
  round,
  retry,
}: ViewProps & { readonly round: number; readonly retry: () => void }): ReactNode {
  const { query } = useAddress();
  const from = query.get('from') ?? 'newest';
  const order = from === 'newest' ? 'backward' : 'forward';
  const direction = query.get('direction') ?? order;
  const start = from === 'time' || from === 'offset' ? { [from]: query.get('at') ?? '' } : {};
  const search = useSearch(topic, { ...scope, ...start, direction, cursor: query.get('cursor') ?? '' }, round);
  const { page, state, error } = search;
  const records = direction === order ? (page?.records ?? []) : (page?.records.toReversed() ?? []);
  // A selection lasts while the user turns pages, and ends with another search.
  const searchKey = JSON.stringify([scope, from, start]);
  const [kept, keep] = useState<{ readonly searchKey: string; readonly selection: Selection }>();
  if (kept !== undefined && kept.searchKey !== searchKey) keep(undefined);
  const selection = kept?.selection ?? new Map<string, ShownRecord>();
  const selected = oldestFirst(selection.values());
  // An age such as 1h means a later time with each request, so the actions take the time at which the list begins.
  const shownStart = page?.timeMs === undefined ? start : { time: new Date(page.timeMs).toISOString() };
  const bulk = { topic, scope, start: shownStart, selected };
  const isFiltered = scope['filter'] !== '';
  return (
    <>
      <div className="toolbar thin">
        <Formats />
        <Progress search={search} isFiltered={isFiltered} />
        {page?.timeMs !== undefined && (
          <span className="muted">
            from {second(page.timeMs)} {zoneName()}
          </span>
        )}
        <div className="actions">
          {selected.length > 0 && (
            <button type="button" className="quiet" onClick={() => keep(undefined)}>
              Clear {count(selected.length)} selected
            </button>
          )}
          <Export {...bulk} />
          <Resend {...bulk} sample={selected[0] ?? records[0]} />
          <Turn page={page} direction={direction} to={order === 'backward' ? 'forward' : 'backward'} />
          <Turn page={page} direction={direction} to={order} />
        </div>
      </div>
      {error !== undefined && <Failure error={error} retry={retry} />}
      <Unsearched undecoded={page?.undecoded} />
      {page === undefined && state === 'running' && <Loading />}
      {records.length === 0 && state === 'done' && error === undefined && (
        <Empty title={isFiltered ? 'No records match the filter' : 'No records here'}>
          {page?.opposite === 0
            ? isFiltered
              ? filterHelp
              : 'Produce one, or switch on Live to wait for new ones.'
            : 'There are records in the other direction.'}
        </Empty>
      )}
      <RecordTable
        topic={topic}
        records={records}
        selection={selection}
        onSelect={(next) => keep({ searchKey, selection: next })}
      />
    </>
  );
}

function Unsearched({ undecoded }: { readonly undecoded: Undecoded | undefined }): ReactNode {
  if (undecoded === undefined) return null;
  const { partition, offset, problem } = undecoded;
  return (
    <Notice>
      The filter may have missed {counted(undecoded.count, 'record')} that could not be decoded, such as{' '}
      <a href={linkWith({ record: `${partition}:${offset}` })}>
        offset {offset} of partition {partition}
      </a>
      . {sentence(problem)}
    </Notice>
  );
}

function Progress({ search, isFiltered }: { readonly search: Search; readonly isFiltered: boolean }): ReactNode {
  const { page, state, cancel } = search;
  const { scanned = 0, remaining = 0, records = [] } = page ?? {};
  const searched = isFiltered && page ? ` in ${count(scanned)} of ${counted(scanned + remaining, 'offset')}` : '';
  return (
    <>
      <span className="muted" role="status">
        {state === 'cancelled' && 'Cancelled. '}
        {page && counted(records.length, 'record') + searched}
      </span>
      {state === 'running' && isFiltered && (
        <>
          <progress aria-label="Search" value={scanned} max={Math.max(1, scanned + remaining)} />
          <button type="button" onClick={cancel}>
            Cancel
          </button>
        </>
      )}
    </>
  );
}

interface TurnProps {
  readonly page: RecordPage | undefined;
  /** The direction in which the page was read. */
  readonly direction: string;
  readonly to: 'forward' | 'backward';
}

function Turn({ page, direction, to }: TurnProps): ReactNode {
  const [cursor, left] = to === direction ? [page?.to, page?.remaining] : [page?.from, page?.opposite];
  return (
    <button type="button" disabled={(left ?? 0) === 0} onClick={() => go(linkWith({ cursor, direction: to }))}>
      {to === 'forward' ? 'Newer' : 'Older'}
    </button>
  );
}
