/** Exports and resends records: the selected ones, or all that the view lists on its pages. */
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import type { Parameters } from '../address.ts';
import { messageOf, path, type Reading, send } from '../api.ts';
import {
  checkConverted,
  deadJobOf,
  isHollow,
  originalHeadersOf,
  originalPartitionOf,
  originalTimestampOf,
  originOf,
  requiredOriginOf,
  seenOriginOf,
} from '../generated/dead-letters.ts';
import { exportCharsMax, resendCharsMax } from '../limits.ts';
import { checkPermission } from '../permissions.ts';
import type { RestResponse } from '../rest-types.ts';
import { bytesOf } from '../text/bytes.ts';
import { count, counted, second } from '../text/format.ts';
import { zoneName } from '../time-zone.ts';
import { FormDialog, Opener } from '../ui/dialog.tsx';
import { Field, Select, type Values } from '../ui/fields.tsx';
import { NameLink } from '../ui/page.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { type RecordPage, readPage } from './browse.ts';
import { exportFormats } from './export-formats.ts';
import type { ShownRecord } from './record.ts';

interface BulkProps {
  readonly topic: string;
  readonly scope: Parameters;
  /** The `time` or `offset` at which the view begins. Empty if it has all records. */
  readonly start: Parameters;
  /** The oldest first. */
  readonly selected: readonly ShownRecord[];
}

/** The records of an action. They are fixed when its dialog opens, so later ones are not included, such as its own copies. */
interface Extent {
  /** Absent if records are selected. */
  readonly cursors?: { readonly from: string; readonly until: string };
  readonly count: number;
  /** The records are too many to count quickly, and `count` is an upper bound. */
  readonly isEstimate?: boolean;
  readonly timeMs?: number | undefined;
}

function useExtent({ topic, scope, start, selected }: BulkProps): Reading<Extent> {
  return useQuery<Extent>({
    queryKey: ['extent', topic, scope, start, selected.length],
    queryFn: async ({ signal }): Promise<Extent> => {
      if (selected.length > 0) return { count: selected.length };
      const { from: until } = await readPage(topic, { partition: scope['partition'], limit: 1 }, signal);
      const first = await readPage(
        topic,
        { ...scope, ...start, direction: 'forward', until, limit: 1, count: 'true' },
        signal,
      );
      const { from, records, remaining, remainingRecords, timeMs } = first;
      const count = records.length + (remainingRecords ?? remaining);
      return { cursors: { from, until }, count, isEstimate: remainingRecords === undefined, timeMs };
    },
    staleTime: 'static',
    gcTime: 0,
  });
}

async function* chosenRecords(
  { topic, scope, selected }: BulkProps,
  extent: Extent | undefined,
  signal: AbortSignal,
): AsyncGenerator<Pick<RecordPage, 'records' | 'undecoded'>> {
  if (extent?.cursors === undefined) {
    yield { records: selected };
    return;
  }
  const { from, until } = extent.cursors;
  for (let cursor = from, remaining = 1; remaining > 0;) {
    const page = await readPage(topic, { ...scope, direction: 'forward', cursor, until, limit: 1_000 }, signal);
    [cursor, remaining] = [page.to, page.remaining];
    yield page;
  }
}

const missedOf = (missed: number): string =>
  missed === 0 ? '' : ` The filter may have missed ${counted(missed, 'record')} that could not be decoded.`;

function describe({ topic, scope, start, selected }: BulkProps, extent: Extent): string {
  if (selected.length > 0) return `the ${counted(selected.length, 'selected record')}`;
  const amount = `${extent.isEstimate === true ? 'up to ' : ''}${counted(extent.count, 'record')}`;
  const where = scope['partition'] === '' ? topic : `partition ${scope['partition'] ?? ''} of ${topic}`;
  const since =
    extent.timeMs === undefined
      ? start['offset'] && `offset ${start['offset']}`
      : `${second(extent.timeMs)} ${zoneName()}`;
  return `${amount} of ${where}${since === undefined ? '' : ` from ${since} on`}${scope['filter'] === '' ? '' : ', chosen by the filter'}`;
}

interface DialogProps extends BulkProps {
  readonly onClose: () => void;
}

export function Export(props: BulkProps): ReactNode {
  return (
    <Opener label="Export" needs={[]}>
      {(close) => <ExportDialog {...props} onClose={close} />}
    </Opener>
  );
}

function ExportDialog(props: DialogProps): ReactNode {
  const extent = useExtent(props);
  const [done, setDone] = useState<number>();
  const [extension, setExtension] = useState<keyof typeof exportFormats>('json');
  const format = exportFormats[extension];
  const run = async (_: Values, signal: AbortSignal): Promise<string> => {
    const parts: Blob[] = [];
    const tally = { undecoded: 0, marked: 0 };
    let [total, chars, missed] = [0, 0, 0];
    try {
      for await (const { records, undecoded } of chosenRecords(props, extent.data, signal)) {
        missed += undecoded?.count ?? 0;
        const text = records
          .map((record, index) => (total + index > 0 ? format.between : '') + format.textOf(record, tally))
          .join('');
        parts.push(new Blob([text]));
        chars += text.length;
        total += records.length;
        setDone(total);
        if (chars > exportCharsMax)
          throw new Error('The export is too large for a browser. Use a filter, or ottla consume.');
      }
    } finally {
      setDone(undefined);
    }
    download(`${props.topic}.${extension}`, new Blob([format.start, ...parts, format.end], { type: format.type }));
    return [
      `Exported ${counted(total, 'record')}.${missedOf(missed)}`,
      tally.undecoded > 0 ? ` Keys and values that could not be decoded: ${count(tally.undecoded)}.` : '',
      tally.marked > 0 ? ` Put an apostrophe into ${counted(tally.marked, 'cell')}.` : '',
    ].join('');
  };
  return (
    <FormDialog
      title="Export records"
      submit="Download"
      isReady={extent.data !== undefined}
      run={run}
      onClose={props.onClose}
    >
      <Loaded query={extent}>{(data) => <p>This saves {describe(props, data)}.</p>}</Loaded>
      <Select
        label="Format"
        hint={format.hint}
        value={extension}
        onChange={({ target }) => setExtension(target.value as typeof extension)}
        choices={Object.entries(exportFormats).map(([name, { title }]) => [name, title] as const)}
      />
      <p role="status">{done !== undefined && `${counted(done, 'record')} so far`}</p>
    </FormDialog>
  );
}

function download(name: string, content: Blob): void {
  const anchor = Object.assign(document.createElement('a'), { href: URL.createObjectURL(content), download: name });
  anchor.click();
  setTimeout(() => URL.revokeObjectURL(anchor.href), 60_000);
}

interface Sampled {
  readonly sample: ShownRecord | undefined;
}

export function Resend(props: BulkProps & Sampled): ReactNode {
  return (
    <Opener label="Resend" needs={[['write', 'topic']]}>
      {(close) => <ResendDialog {...props} onClose={close} />}
    </Opener>
  );
}

function ResendDialog({ sample, ...props }: DialogProps & Sampled): ReactNode {
  const query = useExtent(props);
  const [exactCount, setExactCount] = useState<number>();
  const extent =
    query.data && exactCount !== undefined ? { ...query.data, count: exactCount, isEstimate: false } : query.data;
  const origin = sample && originOf(sample);
  const job = sample && deadJobOf(sample);
  const [found, setFound] = useState<readonly string[]>([]);
  const seen = [...new Set([...(origin === undefined ? [] : [origin]), ...found])];
  const [done, setDone] = useState<number>();
  const run = async (values: Values, signal: AbortSignal): Promise<string> => {
    const target = values('target').trim();
    const topicOf = (record: ShownRecord): string => checkConverted(record, target || seenOriginOf(record, seen));
    const { origins, count: checked } = await checkRecords(chosenRecords(props, extent, signal), target);
    setExactCount(checked);
    if (origins.some((topic) => !seen.includes(topic))) {
      setFound(origins);
      throw new Error('Nothing is written yet. The records name further topics; check them, and press Resend again.');
    }
    if (checked !== extent?.count)
      throw new Error(`Nothing is written yet. The exact count is ${counted(checked, 'record')}; press Resend again.`);
    // A refusal at the second topic would leave the records half resent.
    for (const topic of target === '' ? origins : [target]) await checkPermission(['write', 'topic', topic]);
    // A mistyped name must not create a topic.
    const partitionCounts = new Map<string, number>();
    let [total, hollow, missed] = [0, 0, 0];
    try {
      for await (const { records, undecoded } of chosenRecords(props, extent, signal)) {
        missed += undecoded?.count ?? 0;
        const whole = records.filter((record) => !isHollow(record));
        hollow += records.length - whole.length;
        for (const topic of new Set(whole.map(topicOf))) {
          if (partitionCounts.has(topic)) continue;
          const { partitions } = await send<RestResponse<'describeTopic'>>('GET', path`api/v1/topics/${topic}`, {
            signal,
          });
          partitionCounts.set(topic, partitions.length);
        }
        for (const { topic, texts } of requestsOf(whole, topicOf, partitionCounts)) {
          signal.throwIfAborted();
          await send('POST', path`api/v1/topics/${topic}/records?create=false`, { body: `[${texts.join()}]` });
          total += texts.length;
          setDone(total);
        }
      }
    } catch (error) {
      throw new Error(`Stopped after ${counted(total, 'record')}${signal.aborted ? '' : `: ${messageOf(error)}`}`, {
        cause: error,
      });
    } finally {
      setDone(undefined);
    }
    const left = ` Left out ${counted(hollow, 'dead letter')} without the record's bytes; read those at their origin.`;
    return `Resent ${counted(total, 'record')}${partitionCounts.size > 0 ? ` to ${[...partitionCounts.keys()].join(', ')}` : ''}.${hollow > 0 ? left : ''}${missedOf(missed)}`;
  };
  return (
    <FormDialog title="Resend records" submit="Resend" isReady={extent !== undefined} run={run} onClose={props.onClose}>
      <Loaded query={query}>
        {(data) => (
          <p>
            This writes a copy of {describe(props, extent ?? data)}, with the same keys, values and headers. A dead
            letter loses the headers about its failure. The originals stay.
          </p>
        )}
      </Loaded>
      {job && (
        <Notice>
          To run dead jobs again, use Redrive in the queue <NameLink to="queues" name={job.queue} />. A copy in its
          topic is a new job for every group.
        </Notice>
      )}
      <Field
        label="To topic"
        name="target"
        required={origin === undefined}
        hint={origin && `Without a name, each dead letter returns to the topic in its headers: ${seen.join(', ')}.`}
      />
      <p role="status">{done !== undefined && `${counted(done, 'record')} so far`}</p>
    </FormDialog>
  );
}

/** Counts the records, and lists the topics that they came from unless `target` is set. Throws if a record cannot be resent. */
async function checkRecords(
  pages: ReturnType<typeof chosenRecords>,
  target: string,
): Promise<{ readonly origins: string[]; readonly count: number }> {
  const origins = new Set<string>();
  let count = 0;
  for await (const { records } of pages)
    for (const record of records) {
      checkConverted(record, target || requiredOriginOf(record));
      if (target === '') origins.add(requiredOriginOf(record));
      count += 1;
    }
  return { origins: [...origins], count };
}

/** A dead letter becomes the record that its producer wrote. If its partition does not exist in this topic, the key decides. */
function originalOf(record: ShownRecord, topic: string, partitionCount: number): object {
  const { key, keyEncoding, value, valueEncoding, headers } = record;
  // Spring's numbers are binary, and have at most eight bytes.
  const isNumber = (name: string): boolean => /^kafka_dlt-original-(partition|timestamp)$/.test(name);
  const letter = {
    ...record,
    headers: headers.map((header) =>
      isNumber(header.key) ? { key: header.key, value: String.fromCharCode(...bytesOf(header).slice(0, 9)) } : header,
    ),
  };
  const partition = originOf(record) === topic ? originalPartitionOf(letter) : undefined;
  return {
    key,
    keyEncoding,
    value,
    valueEncoding,
    headers: originalHeadersOf(headers),
    timestamp: originalTimestampOf(letter),
    partition: partition !== undefined && partition < partitionCount ? partition : undefined,
  };
}

/** Each request has records of one topic, in their order. */
function requestsOf(
  records: readonly ShownRecord[],
  topicOf: (record: ShownRecord) => string,
  partitionCounts: ReadonlyMap<string, number>,
): { topic: string; texts: string[]; chars: number }[] {
  const requests: ReturnType<typeof requestsOf> = [];
  for (const record of records) {
    const topic = topicOf(record);
    const text = JSON.stringify(originalOf(record, topic, partitionCounts.get(topic) ?? 0));
    const last = requests.at(-1);
    if (last?.topic === topic && last.chars + text.length <= resendCharsMax) {
      last.texts.push(text);
      last.chars += text.length;
    } else requests.push({ topic, texts: [text], chars: text.length });
  }
  return requests;
}
