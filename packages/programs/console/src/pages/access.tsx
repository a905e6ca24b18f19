/** Users and ACLs. */

import { type ReactNode, useState } from 'react';
import { link, queryOf } from '../address.ts';
import { path, send, useApi } from '../api.ts';
import { onCluster } from '../permissions.ts';
import type { RestInput, RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { Action, FormDialog, Opener } from '../ui/dialog.tsx';
import { Field, Row, Select, type Values } from '../ui/fields.tsx';
import { Card, Page, Tabs } from '../ui/page.tsx';
import { Badge, Notice } from '../ui/states.tsx';
import { LoadedList } from '../ui/table.tsx';

type Acl = RestResponse<'listAcls'>['acls'][number];
type NewAcl = RestInput<'createAcl'>;
type Decision = RestResponse<'checkAccess'>;

const tabs = { users: 'Users', acls: 'ACLs' };
const operations = [
  'read',
  'write',
  'describe',
  'create',
  'delete',
  'alter',
  'describeConfigs',
  'alterConfigs',
  'clusterAction',
  'idempotentWrite',
];
const resourceTypes = ['topic', 'group', 'cluster', 'transactionalId', 'subject', 'key', 'lock', 'election', 'user'];
const reasons = {
  acl: 'This ACL decides:',
  noMatch: 'The resource has ACLs, but none for this request.',
  noAcls: 'The resource has no ACLs, so allow.everyone.if.no.acl.found decides.',
  superUser: 'This is a super user.',
  notEnforced: 'The node does not enforce ACLs.',
};

export function AccessPage({ view }: { readonly view: string }): ReactNode {
  const ofAcls = (
    <>
      <Opener label="Check access" needs={[onCluster('describe')]}>
        {(close) => <CheckAccess onClose={close} />}
      </Opener>
      <CreateAcl />
    </>
  );
  return (
    <Page title="Access" actions={view === 'acls' ? ofAcls : <CreateUser />}>
      <Tabs base={['access']} tabs={tabs} current={view} />
      <Card>{view === 'acls' ? <Acls /> : <Users />}</Card>
    </Page>
  );
}

function Users(): ReactNode {
  const query = useApi<RestResponse<'listUsers'>>('api/v1/users');
  return (
    <LoadedList
      noun="users"
      query={query}
      rowsOf={({ users }) => users}
      textOf={({ name }) => name}
      hint="Users with a password are listed here. They can log in where a listener requires it."
      columns={[
        [
          'Name',
          ({ name }) => (
            <a className="name" href={link(['access', 'acls'], { acls: `User:${name}` })}>
              {visible(name)}
            </a>
          ),
          'wide',
        ],
        ['Mechanisms', ({ mechanisms }) => mechanisms.map((one) => <Badge key={one}>{one}</Badge>)],
        ['Actions', ({ name }) => <UserActions name={name} />, 'actions'],
      ]}
    />
  );
}

function NewPassword(): ReactNode {
  return (
    <Row>
      <Field label="Password" name="password" type="password" autoComplete="new-password" required />
      <Field label="Repeat it" name="again" type="password" autoComplete="new-password" required />
    </Row>
  );
}

function passwordIn(values: Values): string {
  if (values('password') !== values('again')) throw new Error('The two passwords differ.');
  return values('password');
}

function CreateUser(): ReactNode {
  const run = async (values: Values): Promise<string> => {
    const name = values('name').trim();
    await send('POST', 'api/v1/users', {
      body: { name, password: passwordIn(values) } satisfies RestInput<'createUser'>,
    });
    return `Created user ${name}.`;
  };
  return (
    <Action
      label="Create user"
      needs={[onCluster('alter')]}
      variant="primary"
      title="Create a user"
      submit="Create"
      run={run}
    >
      <Field label="Name" name="name" required hint="A new user has no rights until an ACL gives some." />
      <NewPassword />
    </Action>
  );
}

function UserActions({ name }: { readonly name: string }): ReactNode {
  const change = async (values: Values): Promise<string> => {
    await send('PATCH', path`api/v1/users/${name}`, {
      body: { password: passwordIn(values) } satisfies RestInput<'changePassword'>,
    });
    return `Changed the password of ${name}.`;
  };
  const remove = async (): Promise<string> => {
    await send('DELETE', path`api/v1/users/${name}`);
    return `Deleted user ${name}.`;
  };
  return (
    <>
      <Action
        label="Change password"
        needs={[onCluster('alter')]}
        about={`of ${name}`}
        variant="quiet"
        title={`Change the password of ${name}`}
        submit="Change"
        loss="The old password stops working, and the user's sessions of the console end."
        run={change}
      >
        <NewPassword />
      </Action>
      <Action
        label="Delete"
        about={name}
        needs={[onCluster('alter')]}
        variant="quiet danger"
        title={`Delete user ${name}`}
        loss="The password is lost, and all connections of the user end. Its ACLs and quotas stay."
        run={remove}
      />
    </>
  );
}

const resourceOf = ({ resourceType, resourceName, pattern }: Acl): string =>
  `${resourceType} ${resourceName}${pattern === 'prefixed' ? '…' : ''}`;
const ruleOf = (acl: Acl): string =>
  `${acl.permission} ${acl.principal} ${acl.operation} on ${resourceOf(acl)} from ${acl.host}`;

function Acls(): ReactNode {
  const query = useApi<RestResponse<'listAcls'>>('api/v1/acls', 10_000);
  const remove = (acl: Acl): ReactNode => {
    const run = async (): Promise<string> => {
      await send('DELETE', `api/v1/acls${queryOf(acl)}`);
      return 'Deleted the ACL.';
    };
    const effect =
      acl.permission === 'allow'
        ? 'Clients that rely on it are refused at once.'
        : 'Other ACLs may then allow what it denies.';
    return (
      <Action
        label="Delete"
        about={ruleOf(acl)}
        needs={[onCluster('alter')]}
        variant="quiet danger"
        title="Delete an ACL"
        loss={`This deletes the rule "${ruleOf(acl)}". ${effect}`}
        run={run}
      />
    );
  };
  return (
    <LoadedList
      noun="ACLs"
      query={query}
      rowsOf={({ acls }) => acls}
      textOf={ruleOf}
      keyOf={(acl) => JSON.stringify(acl)}
      hint="An ACL allows or denies a user an operation on a resource."
      columns={[
        ['Principal', ({ principal }) => visible(principal)],
        ['Permission', ({ permission }) => <Badge tone={permission === 'allow' ? 'good' : 'bad'}>{permission}</Badge>],
        ['Operation', ({ operation }) => operation],
        ['Type', ({ resourceType }) => resourceType],
        [
          'Resource',
          ({ resourceName, pattern }) => (
            <>
              <code>{visible(resourceName)}</code> {pattern === 'prefixed' && <Badge>prefix</Badge>}
            </>
          ),
          'wide',
        ],
        ['Host', ({ host }) => <code>{host}</code>],
        ['Actions', remove, 'actions'],
      ]}
    />
  );
}

function RequestFields({ withAll }: { readonly withAll: boolean }): ReactNode {
  const [type, setType] = useState('topic');
  return (
    <>
      <Row>
        <Field label="User" name="principal" placeholder="alice, or Group:NAME" required />
        <Select label="Operation" name="operation" choices={withAll ? [...operations, 'all'] : operations} />
      </Row>
      <Row>
        <Select
          label="Resource type"
          name="resourceType"
          value={type}
          onChange={({ target }) => setType(target.value)}
          choices={resourceTypes}
        />
        {type === 'cluster' ? (
          <Field key="cluster" label="Resource name" name="resourceName" value="kafka-cluster" readOnly />
        ) : (
          <Field label="Resource name" name="resourceName" placeholder={withAll ? '* means all' : ''} required />
        )}
      </Row>
    </>
  );
}

function requestIn(values: Values): RestInput<'checkAccess'> {
  return {
    principal: values('principal').trim(),
    operation: values('operation'),
    resourceType: values('resourceType'),
    resourceName: values('resourceName').trim(),
  };
}

function CreateAcl(): ReactNode {
  const run = async (values: Values): Promise<string> => {
    const body: NewAcl = {
      ...requestIn(values),
      permission: values('permission') as NewAcl['permission'],
      pattern: values('pattern') as NewAcl['pattern'],
      host: values('host').trim(),
    };
    await send('POST', 'api/v1/acls', { body });
    return 'Created the ACL.';
  };
  return (
    <Action
      label="Create ACL"
      needs={[onCluster('alter')]}
      variant="primary"
      title="Create an ACL"
      submit="Create"
      run={run}
    >
      <RequestFields withAll />
      <Row>
        <Select label="Permission" name="permission" choices={['allow', 'deny']} />
        <Select
          label="Match"
          name="pattern"
          choices={[
            ['literal', 'the whole name'],
            ['prefixed', 'a prefix'],
          ]}
        />
        <Field label="Host" name="host" defaultValue="*" required />
      </Row>
    </Action>
  );
}

function CheckAccess({ onClose }: { readonly onClose: () => void }): ReactNode {
  const [decision, setDecision] = useState<Decision>();
  const run = async (values: Values): Promise<undefined> => {
    setDecision(await send<Decision>('GET', `api/v1/acls/decision${queryOf(requestIn(values))}`));
  };
  return (
    <FormDialog title="Check access" submit="Check" run={run} onChange={() => setDecision(undefined)} onClose={onClose}>
      <RequestFields withAll={false} />
      {decision && (
        <Notice tone={decision.allowed ? 'good' : 'bad'}>
          <strong>{decision.allowed ? 'Allowed.' : 'Denied.'}</strong> {reasons[decision.reason]}{' '}
          {decision.acl && ruleOf(decision.acl)}
        </Notice>
      )}
    </FormDialog>
  );
}
