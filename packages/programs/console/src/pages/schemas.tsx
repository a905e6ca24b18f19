/** The subjects of the Schema Registry. */
import { type ReactNode, useMemo, useState } from 'react';
import { go, link, linkWith, useAddress } from '../address.ts';
import { path, type Reading, send, useApi } from '../api.ts';
import type { CompatibilityVerdict, RegistryConfigBody, SchemaVersion } from '../generated/http-types.ts';
import { visible } from '../text/bytes.ts';
import { diffLines } from '../text/diff.ts';
import { count, counted, unknown } from '../text/format.ts';
import { indentedIfJson } from '../text/json.ts';
import { Code } from '../ui/code.tsx';
import { Action, DeleteAction, FormDialog, Opener } from '../ui/dialog.tsx';
import { Field, Menu, Row, Select, TextArea, type Values } from '../ui/fields.tsx';
import { Card, Facts, NameLink, Page } from '../ui/page.tsx';
import { Badge, Loaded, Notice } from '../ui/states.tsx';
import { LoadedList } from '../ui/table.tsx';

const levels = ['NONE', ...['BACKWARD', 'FORWARD', 'FULL'].flatMap((level) => [level, `${level}_TRANSITIVE`])];
const slowMs = 30_000;

const useSchema = (subject: string, version: string | number | undefined): Reading<SchemaVersion> =>
  useApi<SchemaVersion>(version === undefined ? undefined : path`subjects/${subject}/versions/${version}`, slowMs);

export function SchemasPage(): ReactNode {
  const query = useApi<readonly string[]>('subjects', 10_000);
  const register = (
    <Opener label="Register schema" needs={[['write', 'subject']]} variant="primary">
      {(close) => <SchemaDialog onClose={close} />}
    </Opener>
  );
  return (
    <Page title="Schemas" actions={register}>
      <Card>
        <LoadedList
          noun="subjects"
          query={query}
          rowsOf={(subjects) => subjects}
          textOf={(subject) => subject}
          hint="Register a schema here, or let a serializer do it."
          columns={[
            ['Subject', (subject) => <NameLink to="schemas" name={subject} />, 'wide'],
            [
              'Format',
              (subject) => <Latest subject={subject} show={({ schemaType }) => <Badge>{schemaType}</Badge>} />,
            ],
            ['Latest version', (subject) => <Latest subject={subject} show={({ version }) => version} />, 'number'],
            ['Schema id', (subject) => <Latest subject={subject} show={({ id }) => id} />, 'number'],
          ]}
        />
      </Card>
    </Page>
  );
}

function Latest({
  subject,
  show,
}: {
  readonly subject: string;
  readonly show: (schema: SchemaVersion) => ReactNode;
}): ReactNode {
  const { data } = useSchema(subject, 'latest');
  return data === undefined ? unknown : show(data);
}

export function SubjectPage({ name }: { readonly name: string }): ReactNode {
  const versions = useApi<readonly number[]>(path`subjects/${name}/versions`);
  const newest = useSchema(name, versions.data?.at(-1)).data;
  // Keep the last loaded schema, so that an open dialog stays mounted while another user's new version loads.
  const [kept, keep] = useState(newest);
  if (newest !== undefined && newest !== kept) keep(newest);
  const latest = newest ?? (kept?.subject === name ? kept : undefined);
  const level = useApi<RegistryConfigBody>(path`config/${name}?defaultToGlobal=true`, slowMs).data?.compatibilityLevel;
  const setLevel = async (values: Values): Promise<string> => {
    await send('PUT', path`config/${name}`, { body: { compatibility: values('level') } });
    return `The compatibility of ${name} is ${values('level')}.`;
  };
  const loss = `This removes ${counted(versions.data?.length ?? 0, 'version')} from the subject, so producers cannot look them up. Stored records stay readable.`;
  const actions = latest && (
    <>
      <DeleteAction
        noun="subject"
        name={name}
        needs={[['delete', 'subject', name]]}
        target={path`subjects/${name}`}
        next={link(['schemas'])}
        loss={loss}
      />
      <Action
        label="Set compatibility"
        needs={[['alterConfigs', 'subject', name]]}
        title={`Compatibility of ${name}`}
        submit="Save"
        run={setLevel}
      >
        <Select
          label="Level"
          name="level"
          defaultValue={level}
          choices={levels}
          hint="Backward: the new version reads old records. Forward: old versions read new records."
        />
      </Action>
      <Opener label="New version" needs={[['write', 'subject', name]]} variant="primary">
        {(close) => <SchemaDialog subject={name} latest={latest} onClose={close} />}
      </Opener>
    </>
  );
  return (
    <Page title={name} parent={['Schemas', 'schemas']} actions={actions}>
      <Loaded query={versions}>
        {(all) => (
          <>
            <Facts
              of={{
                Format: latest?.schemaType ?? unknown,
                Versions: count(all.length),
                Compatibility: level ?? unknown,
              }}
            />
            <Versions subject={name} versions={all} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Versions({
  subject,
  versions,
}: {
  readonly subject: string;
  readonly versions: readonly number[];
}): ReactNode {
  const { query } = useAddress();
  const [version, compared] = [query.get('version') ?? String(versions.at(-1)), query.get('compare') ?? undefined];
  const [shown, other] = [useSchema(subject, version), useSchema(subject, compared)];
  const choices = (word: string): (readonly [string, string])[] =>
    versions.map((one) => [`${one}`, `${word} ${one}`] as const).reverse();
  return (
    <Card>
      <div className="toolbar">
        <Menu
          label="Version"
          value={version}
          choices={choices('Version')}
          onChoose={(next) => go(linkWith({ version: next }))}
        />
        <Menu
          label="Compare with"
          value={compared ?? ''}
          choices={[['', 'No comparison'], ...choices('Changes since version')]}
          onChoose={(compare) => go(linkWith({ compare }))}
        />
        {shown.data?.references?.map(({ name, subject: to, version: its }) => (
          <a key={name} href={link(['schemas', to], { version: its })}>
            Uses {visible(name)}
          </a>
        ))}
        <span className="muted last">{shown.data && `Schema id ${shown.data.id}`}</span>
      </div>
      <Loaded query={shown}>
        {({ schema, schemaType }) =>
          compared === undefined ? (
            <Code text={indentedIfJson(schema)} json={schemaType !== 'PROTOBUF'} />
          ) : (
            <Loaded query={other}>{(old) => <Differences before={old.schema} after={schema} />}</Loaded>
          )
        }
      </Loaded>
    </Card>
  );
}

function Differences({ before, after }: { readonly before: string; readonly after: string }): ReactNode {
  const lines = useMemo(() => diffLines(indentedIfJson(before), indentedIfJson(after)), [before, after]);
  return (
    <pre className="code diff" tabIndex={0}>
      {lines.map(({ change, text }, index) => {
        const Line = change === '+' ? 'ins' : change === '-' ? 'del' : 'span';
        return <Line key={index}>{`${change} ${visible(text)}\n`}</Line>;
      })}
    </pre>
  );
}

interface SchemaDialogProps {
  readonly subject?: string;
  readonly latest?: SchemaVersion;
  readonly onClose: () => void;
}

/** A new version is checked first. */
function SchemaDialog({ subject, latest, onClose }: SchemaDialogProps): ReactNode {
  const [problems, setProblems] = useState<readonly string[]>();
  const mayRegister = subject === undefined || problems?.length === 0;
  const run = async (values: Values): Promise<string | undefined> => {
    const name = subject ?? values('subject').trim();
    const body = { schemaType: values('type'), schema: values('schema'), references: latest?.references };
    if (!mayRegister) {
      const verdict = await send<CompatibilityVerdict>(
        'POST',
        path`compatibility/subjects/${name}/versions?verbose=true`,
        { body },
      );
      setProblems(verdict.messages);
      return undefined;
    }
    const { version } = await send<SchemaVersion>('POST', path`subjects/${name}/versions`, { body });
    go(link(['schemas', name]));
    return `The schema is version ${version} of ${name}.`;
  };
  return (
    <FormDialog
      title={subject === undefined ? 'Register a schema' : `New version of ${subject}`}
      kind="wide"
      submit={mayRegister ? 'Register' : 'Check compatibility'}
      run={run}
      onChange={() => setProblems(undefined)}
      onClose={onClose}
    >
      <Row>
        {subject === undefined && <Field label="Subject" name="subject" placeholder="orders-value" required />}
        <Select
          label="Format"
          name="type"
          defaultValue={latest?.schemaType}
          choices={[
            ['AVRO', 'Avro'],
            ['JSON', 'JSON Schema'],
            ['PROTOBUF', 'Protobuf'],
          ]}
        />
      </Row>
      <TextArea label="Schema" name="schema" rows={16} defaultValue={indentedIfJson(latest?.schema ?? '')} required />
      {problems?.length === 0 && <Notice tone="good">The schema is compatible.</Notice>}
      {problems?.map((problem, index) => (
        <Notice key={index} tone="bad">
          {problem}
        </Notice>
      ))}
    </FormDialog>
  );
}
