/** Components that show keys, values and other user data as text, JSON or hex. */
import { type ReactNode, useMemo, useState } from 'react';
import { link } from '../address.ts';
import { path, useApi } from '../api.ts';
import { linkedSubjectsMax, shownCharsMax } from '../limits.ts';
import {
  base64Of,
  bytesOf,
  type Data,
  type Decoded,
  formatOf,
  hexDump,
  hexOf,
  isBinary,
  visible,
} from '../text/bytes.ts';
import { size } from '../text/format.ts';
import { indented, isJson, withoutSchema } from '../text/json.ts';
import { Badge, Notice } from './states.tsx';
import { toast } from './toast.tsx';

const token = /("(?:[^"\\]|\\.)*":?|-?\d[\d.eE+-]*|true|false|null)/;

function Coloured({ json }: { readonly json: string }): ReactNode {
  return json.split(token).map((part, index) => {
    if (index % 2 === 0) return part;
    const kind = part.endsWith(':') ? 'name' : part.startsWith('"') ? 'string' : 'number';
    return (
      <span key={index} className={`json-${kind}`}>
        {part}
      </span>
    );
  });
}

/** A long text is shown in parts, because laying it out at once would freeze the page. */
export function Code({ text, json = false }: { readonly text: string; readonly json?: boolean }): ReactNode {
  const [charsMax, setCharsMax] = useState(shownCharsMax);
  const shown = visible(text.slice(0, charsMax));
  return (
    <>
      <pre className="code" tabIndex={0}>
        {json && text.length <= shownCharsMax ? <Coloured json={shown} /> : shown}
      </pre>
      {text.length > charsMax && (
        <button type="button" onClick={() => setCharsMax(charsMax * 3)}>
          Show more
        </button>
      )}
    </>
  );
}

const previewChars = 160;

/** The start of a key or value, on one line. */
export function Preview({ data, decoded }: { readonly data: Data; readonly decoded?: Decoded | undefined }): ReactNode {
  if (data.value === null) return <Badge>null</Badge>;
  if (data.value === '') return <Badge>empty</Badge>;
  const isHex = isBinary(data) && decoded?.json === undefined;
  // Show the format beside a decoded number, because the bytes alone do not prove that they are one.
  const isNumber = decoded?.json !== undefined && /\d$/.test(decoded.format ?? '');
  const start = withoutSchema(decoded?.json ?? data.value).slice(0, previewChars);
  return (
    <>
      {isHex && <Badge>hex</Badge>}
      <code>{isHex ? hexOf(bytesOf({ ...data, value: start })) : visible(start)}</code>
      {isNumber && <small> {decoded.format}</small>}
    </>
  );
}

interface DataViewProps {
  readonly title: string;
  readonly data: Data;
  readonly decoded?: Decoded | undefined;
}

/** A key or value in each of its forms. Only `Decoded` and `JSON` change the layout. */
export function DataView({ title, data, decoded }: DataViewProps): ReactNode {
  const bytes = useMemo(() => bytesOf(data), [data.value, data.valueEncoding]);
  const views = useMemo(() => viewsOf(data, bytes, decoded?.json), [bytes, decoded?.json]);
  const [chosen, choose] = useState('');
  const [view = '', textOf] = [...views].find(([name]) => name === chosen) ?? [...views][0] ?? [];
  const text = useMemo(() => textOf?.() ?? '', [textOf]);
  return (
    <section className="data" aria-label={title}>
      <header>
        <h3>{title}</h3>
        {bytes.length === 0 ? <Preview data={data} /> : <span className="muted">{size(bytes.length)}</span>}
        {decoded?.json !== undefined && <Badge tone="accent">{formatOf(decoded)}</Badge>}
        {decoded?.json !== undefined && decoded.format === undefined && <Subjects schema={decoded.schema} />}
        {bytes.length > 0 && (
          <div className="actions">
            <div className="segments">
              {[...views.keys()].map((name) => (
                <button key={name} type="button" aria-pressed={name === view} onClick={() => choose(name)}>
                  {name}
                </button>
              ))}
            </div>
            <button type="button" className="quiet" onClick={() => void copy(view === 'Hex' ? hexOf(bytes) : text)}>
              Copy
            </button>
          </div>
        )}
      </header>
      {decoded?.problem !== undefined && (
        <Notice>
          {decoded.json === undefined ? 'Not decoded' : 'This is a guess. The bytes may also be those of a schema, but'}
          : {decoded.problem}
        </Notice>
      )}
      {bytes.length > 0 && <Code key={view} text={text} json={view === 'Decoded' || view === 'JSON'} />}
    </section>
  );
}

/** Links to the versions that have this schema, in the subjects that the user may read. */
function Subjects({ schema }: { readonly schema: string }): ReactNode {
  const byGuid = useApi<readonly { readonly id: number }[]>(
    /^\d+$/.test(schema) ? undefined : path`schemas/guids/${schema}/ids`,
    60_000,
  );
  const id = /^\d+$/.test(schema) ? schema : byGuid.data?.[0]?.id;
  const versions = useApi<readonly { readonly subject: string; readonly version: number }[]>(
    id === undefined ? undefined : path`schemas/ids/${id}/versions?limit=${linkedSubjectsMax}`,
    60_000,
  );
  return versions.data?.map(({ subject, version }) => (
    <a key={`${version} ${subject}`} href={link(['schemas', subject], { version })}>
      {visible(subject)}, version {version}
    </a>
  ));
}

function viewsOf(
  { value, valueEncoding }: Data,
  bytes: Uint8Array,
  json: string | undefined,
): Map<string, () => string> {
  const views = new Map<string, () => string>();
  const text = valueEncoding === 'base64' ? null : value;
  if (json !== undefined) views.set('Decoded', () => indented(json));
  if (text !== null && /^\s*[[{]/.test(text) && isJson(text)) views.set('JSON', () => indented(text));
  if (isBinary({ value, valueEncoding })) views.set('Hex', () => hexDump(bytes));
  if (text !== null) views.set('Text', () => text);
  return views.set('Hex', () => hexDump(bytes)).set('Base64', () => base64Of(bytes));
}

async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    toast('Copied.');
  } catch {
    toast('The browser allows this button only with HTTPS. Select the text to copy it.');
  }
}
