/** Exports and resends records: the selected ones, or all that match the filter. */
import { type ReactNode, useState } from 'react';
import type { Parameters } from '../address.ts';
import { messageOf, path, send } from '../api.ts';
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
import { count, counted } from '../text/format.ts';
import { Action } from '../ui/dialog.tsx';
import { Field, Select, type Values } from '../ui/fields.tsx';
import { NameLink } from '../ui/page.tsx';
import { Notice } from '../ui/states.tsx';
import { type RecordPage, readPage } from './browse.ts';
import { exportFormats } from './export-formats.ts';
import type { ShownRecord } from './record.ts';

interface BulkProps {
  readonly topic: string;
  readonly scope: Parameters;
  /** The oldest first. */
  readonly selected: readonly ShownRecord[];
}

/** Yields the selected records, or else all matching ones. Stops at the current end, so that resending to the same topic ends too. */
async function* chosenRecords(
  { topic, scope, selected }: BulkProps,
  signal: AbortSignal,
): AsyncGenerator<Pick<RecordPage, 'records' | 'undecoded'>> {
  if (selected.length > 0) {
    yield { records: selected };
    return;
  }
  const { from: until } = await readPage(topic, { partition: scope['partition'], limit: 1 }, signal);
  for (let cursor = '', remaining = 1; remaining > 0; ) {
    const page = await readPage(topic, { ...scope, direction: 'forward', cursor, until, limit: 1_000 }, signal);
    [cursor, remaining] = [page.to, page.remaining];
    yield page;
  }
}

const missedOf = (missed: number): string =>
  missed === 0 ? '' : ` The filter may have missed ${counted(missed, 'record')} that could not be decoded.`;

function describe({ topic, scope, selected }: BulkProps): string {
  if (selected.length > 0) return `the ${counted(selected.length, 'selected record')}`;
  const where = scope['partition'] === '' ? topic : `partition ${scope['partition'] ?? ''} of ${topic}`;
  return `all records of ${where}${scope['filter'] === '' ? '' : ' that match the filter'}`;
}

export function Export(props: BulkProps): ReactNode {
  const [done, setDone] = useState<number>();
  const [extension, setExtension] = useState<keyof typeof exportFormats>('json');
  const format = exportFormats[extension];
  const run = async (_: Values, signal: AbortSignal): Promise<string> => {
    const parts: Blob[] = [];
    const tally = { undecoded: 0, marked: 0 };
    let [total, chars, missed] = [0, 0, 0];
    try {
      for await (const { records, undecoded } of chosenRecords(props, signal)) {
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
    <Action label="Export" needs={[]} title="Export records" submit="Download" run={run}>
      <p>This saves {describe(props)}.</p>
      <Select
        label="Format"
        hint={format.hint}
        value={extension}
        onChange={({ target }) => setExtension(target.value as typeof extension)}
        choices={Object.entries(exportFormats).map(([name, { title }]) => [name, title] as const)}
      />
      <p role="status">{done !== undefined && `${counted(done, 'record')} so far`}</p>
    </Action>
  );
}

function download(name: string, content: Blob): void {
  const anchor = Object.assign(document.createElement('a'), { href: URL.createObjectURL(content), download: name });
  anchor.click();
  setTimeout(() => URL.revokeObjectURL(anchor.href), 60_000);
}

export function Resend({ sample, ...props }: BulkProps & { readonly sample: ShownRecord | undefined }): ReactNode {
  const origin = sample && originOf(sample);
  const job = sample && deadJobOf(sample);
  const [found, setFound] = useState<readonly string[]>([]);
  const seen = [...new Set([...(origin === undefined ? [] : [origin]), ...found])];
  const [done, setDone] = useState<number>();
  const run = async (values: Values, signal: AbortSignal): Promise<string> => {
    const target = values('target').trim();
    const topicOf = (record: ShownRecord): string => checkConverted(record, target || seenOriginOf(record, seen));
    const origins = await checkedOrigins(props, target, signal);
    if (origins.some((topic) => !seen.includes(topic))) {
      setFound(origins);
      throw new Error('Nothing is written yet. The records name further topics; check them, and press Resend again.');
    }
    // A refusal at the second topic would leave the records half resent.
    for (const topic of target === '' ? origins : [target]) await checkPermission(['write', 'topic', topic]);
    // A mistyped name must not create a topic.
    const partitionCounts = new Map<string, number>();
    let [total, hollow, missed] = [0, 0, 0];
    try {
      for await (const { records, undecoded } of chosenRecords(props, signal)) {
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
          await send('POST', path`api/v1/topics/${topic}/records`, { body: `[${texts.join()}]` });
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
    <Action label="Resend" needs={[['write', 'topic']]} title="Resend records" run={run}>
      <p>
        This writes a copy of {describe(props)}, with the same keys, values and headers. A dead letter loses the headers
        about its failure. The originals stay.
      </p>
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
    </Action>
  );
}

/**
 * Returns the topics that the records came from, or none if `target` is set. Throws if a record cannot be resent, before any is written.
 */
async function checkedOrigins(props: BulkProps, target: string, signal: AbortSignal): Promise<string[]> {
  const origins = new Set<string>();
  for await (const { records } of chosenRecords(props, signal))
    for (const record of records) {
      checkConverted(record, target || requiredOriginOf(record));
      if (target === '') origins.add(requiredOriginOf(record));
    }
  return [...origins];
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
