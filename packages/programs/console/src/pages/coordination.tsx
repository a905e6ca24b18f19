/** Keys, locks and elections. */

import { type ReactNode, useState } from 'react';
import { go, linkWith, queryOf, useAddress } from '../address.ts';
import { path, send, useApi } from '../api.ts';
import { onCluster, useRefusal } from '../permissions.ts';
import type { RestInput, RestResponse } from '../rest-types.ts';
import { base64Of, bytesOf, visible } from '../text/bytes.ts';
import { count, duration } from '../text/format.ts';
import { DataView, Preview } from '../ui/code.tsx';
import { Action, DeleteAction, Dialog, FormDialog, Opener } from '../ui/dialog.tsx';
import { Field, Form, InternalSwitch, TextArea, type Values } from '../ui/fields.tsx';
import { Card, Facts, Page, Tabs } from '../ui/page.tsx';
import { Badge, Incomplete, Loaded } from '../ui/states.tsx';
import { List, LoadedList } from '../ui/table.tsx';

type Contest = RestResponse<'listLocks'>['locks'][number];

const tabs = { keys: 'Keys', locks: 'Locks', elections: 'Elections' };
/** Schedules, uses of topics, Connect, the outbox and throttled moves keep their state below these paths. */
const isInternal = (key: { readonly path: string }): boolean =>
  /^\/(__schedules|__uses|connect|connect-keys|ottla|ottla-outbox)\//.test(key.path);
const tooMany = (isComplete: boolean): string | undefined =>
  isComplete ? undefined : 'There are more; type a longer prefix';

export function CoordinationPage({ view }: { readonly view: string }): ReactNode {
  const create = (
    <Opener label="Create key" needs={[['write', 'key']]} variant="primary">
      {(close) => <KeyForm onClose={close} />}
    </Opener>
  );
  return (
    <Page title="Coordination" actions={view === 'keys' && create}>
      <Tabs base={['coordination']} tabs={tabs} current={view} />
      <Card>{view === 'locks' || view === 'elections' ? <Contests kind={view} /> : <Keys />}</Card>
    </Page>
  );
}

/** The node lists only what begins with the prefix. It also serves users whose right is limited to one. */
function Prefix(): ReactNode {
  const prefix = useAddress().query.get('prefix') ?? '';
  return (
    <Form className="toolbar" run={(values) => go(linkWith({ prefix: values('prefix') }))}>
      <input key={prefix} name="prefix" aria-label="Prefix" placeholder="Prefix" defaultValue={prefix} />
      <button type="submit">List</button>
    </Form>
  );
}

function Keys(): ReactNode {
  const { query: address } = useAddress();
  const query = useApi<RestResponse<'listKeys'>>(`api/v1/keys${queryOf({ prefix: address.get('prefix') ?? '' })}`);
  const opened = address.get('key');
  const refusal = useRefusal({ needs: [['read', 'key']] });
  const withInternal = address.has('internal');
  const hidden = withInternal ? 0 : (query.data?.keys.filter(isInternal).length ?? 0);
  const tools = <InternalSwitch label={`Internal keys${hidden > 0 ? `, ${count(hidden)} hidden` : ''}`} />;
  return (
    <>
      {(address.has('prefix') || query.error !== null || query.data?.isComplete === false) && <Prefix />}
      <Loaded query={query}>
        {({ keys, isComplete }) => (
          <>
            <Incomplete because={tooMany(isComplete)} />
            {refusal !== undefined && <p className="remark">Values are hidden. {refusal}</p>}
            <List
              noun="keys"
              rows={keys.filter((key) => withInternal || !isInternal(key))}
              tools={tools}
              textOf={(key) => key.path}
              hint="Keys hold small values, such as settings, that programs watch."
              columns={[
                [
                  'Path',
                  (key) =>
                    refusal === undefined ? (
                      <a className="name" href={linkWith({ key: key.path })}>
                        {visible(key.path)}
                      </a>
                    ) : (
                      visible(key.path)
                    ),
                  'wide',
                ],
                [
                  'Lifetime',
                  ({ sessionId }) => (sessionId === 0 ? 'permanent' : <Badge tone="accent">session {sessionId}</Badge>),
                ],
                ['Writes', ({ version }) => count(version), 'number'],
                ['Revision', ({ modRevision }) => count(modRevision), 'number'],
              ]}
            />
          </>
        )}
      </Loaded>
      {opened !== null && <KeyDrawer name={opened} />}
    </>
  );
}

function KeyDrawer({ name }: { readonly name: string }): ReactNode {
  const target = path`api/v1/key?path=${name}`;
  const query = useApi<RestResponse<'getKey'>>(target);
  const closed = linkWith({ key: undefined });
  return (
    <Dialog title={name} kind="drawer" onClose={() => go(closed)}>
      <div className="fields">
        <Loaded query={query}>
          {(key) => (
            <>
              <Facts
                of={{ Writes: count(key.version), Revision: count(key.modRevision), Session: key.sessionId || 'none' }}
              />
              <DataView title="Value" data={key} />
              <div className="actions">
                <DeleteAction
                  noun="key"
                  name={name}
                  needs={[['delete', 'key', name]]}
                  target={target}
                  next={closed}
                  loss="Its value is lost, and programs that watch it see the deletion."
                />
                <Opener label="Edit" needs={[['write', 'key', name]]}>
                  {(done) => <KeyForm existing={key} onClose={done} />}
                </Opener>
              </div>
            </>
          )}
        </Loaded>
      </div>
    </Dialog>
  );
}

/** It writes only if the key is as the form has shown it. */
function KeyForm({
  existing,
  onClose,
}: {
  readonly existing?: RestResponse<'getKey'>;
  readonly onClose: () => void;
}): ReactNode {
  const [seen] = useState(existing);
  // A text field would drop carriage returns.
  const isBinary = seen !== undefined && (seen.valueEncoding === 'base64' || seen.value.includes('\r'));
  const run = async (values: Values): Promise<string> => {
    const name = seen?.path ?? values('path').trim();
    const body = {
      path: name,
      value: values('value'),
      valueEncoding: isBinary ? 'base64' : 'text',
      modRevision: seen?.modRevision ?? 0,
    } satisfies RestInput<'putKey'>;
    await send('PUT', 'api/v1/key', { body });
    return `Saved key ${name}.`;
  };
  return (
    <FormDialog title={seen ? `Edit ${seen.path}` : 'Create a key'} submit="Save" run={run} onClose={onClose}>
      {seen === undefined && <Field label="Path" name="path" placeholder="/config/greeting" required />}
      <TextArea
        label={isBinary ? 'Value in Base64' : 'Value'}
        name="value"
        rows={8}
        defaultValue={isBinary ? base64Of(bytesOf(seen)) : (seen?.value ?? '')}
      />
    </FormDialog>
  );
}

function Contests({ kind }: { readonly kind: 'locks' | 'elections' }): ReactNode {
  const prefix = useAddress().query.get('prefix') ?? '';
  const query = useApi<RestResponse<'listLocks'> & RestResponse<'listElections'>>(
    `api/v1/${kind}${queryOf({ prefix })}`,
  );
  return (
    <>
      {(prefix !== '' || query.error !== null || query.data?.isComplete === false) && <Prefix />}
      <LoadedList
        noun={kind}
        query={query}
        rowsOf={(data) => data[kind]}
        incompleteOf={({ isComplete }) => tooMany(isComplete)}
        textOf={({ name }) => name}
        hint={
          kind === 'locks'
            ? 'A lock is listed while a program holds it.'
            : 'An election is listed while it has a candidate.'
        }
        columns={[
          ['Name', ({ name }) => visible(name)],
          [kind === 'locks' ? 'Holder' : 'Leader', ({ leader }) => visible(leader.owner)],
          ['Value', ({ leader }) => <Preview data={leader} />, 'wide'],
          [
            kind === 'locks' ? 'Held for' : 'Leading for',
            ({ leader: { leads } }) => `${leads?.atLeast === true ? '≥ ' : ''}${duration(leads?.ms)}`,
            'number',
          ],
          ['Token', ({ leader }) => count(leader.token), 'number'],
          ['Waiting', ({ waitingCount }) => count(waitingCount), 'number'],
          // Keyed by session, so that an open dialog closes when the holder changes, and cannot end the next holder's session.
          [
            'Actions',
            (contest) => <EndSession key={contest.leader.sessionId} kind={kind} contest={contest} />,
            'actions',
          ],
        ]}
      />
    </>
  );
}

/** Also offered to users who may take the lock or campaign, because they may own the session, and an owner can always end it. */
function EndSession({
  kind,
  contest: { name, leader },
}: {
  readonly kind: 'locks' | 'elections';
  readonly contest: Contest;
}): ReactNode {
  const run = async (): Promise<string> => {
    await send('DELETE', path`api/v1/sessions/${leader.sessionId}`);
    return `Ended session ${leader.sessionId}.`;
  };
  const loss = `${leader.owner} loses ${name}, and all other locks, candidacies and keys of this session. It may work on until it notices.`;
  return (
    <Action
      label="End session"
      needs={[onCluster('alter')]}
      orNeeds={['write', kind === 'locks' ? 'lock' : 'election', name]}
      about={`of ${name}`}
      variant="quiet danger"
      title={`End session ${leader.sessionId}`}
      loss={loss}
      run={run}
    />
  );
}
