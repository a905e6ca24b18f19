/** The connectors of Connect, through the node's `/connect`. */
import type { ReactNode } from 'react';
import { link } from '../address.ts';
import { path, send, statusOf, useApi } from '../api.ts';
import type { ConnectorStatus, ExpandedConnector, StateOf } from '../generated/connect-types.ts';
import { permissionsRefreshMs } from '../limits.ts';
import type { Permission } from '../permissions.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { count, counted, sentence, unknown } from '../text/format.ts';
import { DeleteAction, Opener, QuickAction } from '../ui/dialog.tsx';
import { Card, Facts, NameLink, Page } from '../ui/page.tsx';
import { Badge, Empty, Loaded, Notice, type Tone } from '../ui/states.tsx';
import { LoadedList, Table } from '../ui/table.tsx';
import { type Config, ConnectorForm } from './connector-form.tsx';
import { ConnectorTopics } from './connector-topics.tsx';

const tones: Readonly<Record<string, Tone>> = { RUNNING: 'good', FAILED: 'bad', PAUSED: 'neutral', STOPPED: 'neutral' };

function State({ state }: Pick<StateOf, 'state'>): ReactNode {
  return <Badge tone={tones[state] ?? 'warning'}>{state.toLowerCase()}</Badge>;
}

/** The state to show for a connector. If it is running, a failed task, or else one that is not running, determines the state. */
function stateOf({ connector, tasks }: ConnectorStatus): string {
  if (connector.state !== 'RUNNING') return connector.state;
  return (tasks.find(({ state }) => state === 'FAILED') ?? tasks.find(({ state }) => state !== 'RUNNING') ?? connector)
    .state;
}

const causeOf = ({ connector, tasks }: ConnectorStatus): string | undefined =>
  [connector, ...tasks].find(({ trace }) => trace)?.trace;

const warningsOf = ({ tasks }: ConnectorStatus): string[] => [
  ...new Set(tasks.flatMap(({ warnings = [] }) => warnings)),
];

/**
 * The permission to manage connectors: `write` on the key `/connect/GROUP/access`. The group is inferred from the keys below `/connect/`.
 * If it is not certain, `write` on any key enables the buttons, and the worker decides.
 */
function useManagesConnectors(): readonly Permission[] {
  const listed = useApi<RestResponse<'listKeys'>>('api/v1/keys?prefix=/connect/', permissionsRefreshMs).data;
  const [group, ...others] = new Set(listed?.keys.map((key) => key.path.split('/')[2]));
  const isKnown = listed?.isComplete === true && group !== undefined && others.length === 0;
  return [['write', 'key', isKnown ? `/connect/${group}/access` : undefined]];
}

export function ConnectorsPage(): ReactNode {
  const query = useApi<Record<string, ExpandedConnector>>('connect/connectors?expand=status&expand=info');
  const managesConnectors = useManagesConnectors();
  const create = query.data && (
    <Opener label="Create connector" needs={managesConnectors} variant="primary">
      {(close) => <ConnectorForm onClose={close} />}
    </Opener>
  );
  const list = (
    <LoadedList
      noun="connectors"
      query={query}
      rowsOf={(all) => Object.entries(all).map(([name, one]) => ({ name, ...one }))}
      textOf={({ name }) => name}
      hint="A connector copies records between topics and a database, files or a service."
      columns={[
        ['Name', ({ name }) => <NameLink to="connectors" name={name} />],
        [
          'State',
          ({ status }) => (
            <>
              <State state={stateOf(status)} />
              {warningsOf(status).length > 0 && (
                <Badge tone="warning">{counted(warningsOf(status).length, 'warning')}</Badge>
              )}
            </>
          ),
        ],
        ['Plug-in', ({ info }) => <code>{info.config['connector.class']?.split('.').at(-1)}</code>],
        ['Last failure', ({ status }) => causeOf(status)?.slice(0, 160) ?? unknown, 'wide'],
        [
          'Tasks running',
          ({ status: { tasks } }) => `${tasks.filter(({ state }) => state === 'RUNNING').length} of ${tasks.length}`,
          'number',
        ],
      ]}
    />
  );
  const setUp = (
    <Empty icon="connectors" title="Connect is not set up">
      <p>
        Run <code>ottla connect worker</code>, and start the node with{' '}
        <code>--set http.connect.urls=http://127.0.0.1:8083</code>.
      </p>
    </Empty>
  );
  return (
    <Page title="Connectors" actions={create}>
      <Card>{statusOf(query.error) === 404 ? setUp : list}</Card>
    </Page>
  );
}

export function ConnectorPage({ name }: { readonly name: string }): ReactNode {
  const target = path`connect/connectors/${name}`;
  const query = useApi<ConnectorStatus>(`${target}/status`, 1_500);
  const config = useApi<Config>(`${target}/config`).data;
  const status = query.data;
  return (
    <Page
      title={name}
      parent={['Connectors', 'connectors']}
      badge={status && <State state={stateOf(status)} />}
      actions={status && config && <Actions name={name} status={status} config={config} />}
    >
      <Loaded query={query}>
        {(data) => (
          <>
            {causeOf(data) !== undefined && <Notice tone="bad">{sentence(causeOf(data)?.split('\n')[0] ?? '')}</Notice>}
            <Facts
              of={{
                'Plug-in': config?.['connector.class']?.split('.').at(-1) ?? unknown,
                Type: data.type,
                Tasks: count(data.tasks.length),
              }}
            />
            <NotCarried warnings={warningsOf(data)} config={config ?? {}} />
            {config && <ConnectorTopics name={name} config={config} isSink={data.type === 'sink'} />}
            <Card title="Tasks">
              <Table
                label="tasks"
                rows={data.tasks}
                keyOf={({ id }) => id}
                columns={[
                  ['Task', ({ id }) => id],
                  ['State', ({ state }) => <State state={state} />],
                  ['Worker', (task) => <code>{task.worker_id ?? unknown}</code>],
                  ['Last failure', ({ trace }) => trace ?? unknown, 'wide'],
                ]}
              />
            </Card>
            <Card title="Configuration">
              <Table
                label="settings"
                rows={Object.entries(config ?? {})}
                keyOf={([setting]) => setting}
                columns={[
                  ['Name', ([setting]) => <code>{visible(setting)}</code>],
                  ['Value', ([, value]) => <code>{visible(value)}</code>, 'wide'],
                ]}
              />
            </Card>
          </>
        )}
      </Loaded>
    </Page>
  );
}

function NotCarried({
  warnings,
  config,
}: {
  readonly warnings: readonly string[];
  readonly config: Config;
}): ReactNode {
  const skips =
    config['errors.tolerance']?.trim().toLowerCase() === 'all' && !config['errors.deadletterqueue.topic.name'];
  const skipping =
    'Records that fail are skipped, and no topic gets them. To keep them, set errors.deadletterqueue.topic.name.';
  const all = skips ? [...warnings, skipping] : warnings;
  if (all.length === 0) return null;
  return (
    <Card title="What it cannot carry">
      {all.map((warning) => (
        <div key={warning} className="finding">
          <Badge tone="warning">warning</Badge>
          <div>{visible(warning)}</div>
        </div>
      ))}
    </Card>
  );
}

function Actions({
  name,
  status,
  config,
}: {
  readonly name: string;
  readonly status: ConnectorStatus;
  readonly config: Config;
}): ReactNode {
  const target = path`connect/connectors/${name}`;
  const managesConnectors = useManagesConnectors();
  const call = (method: string, rest: string, done: string) => async (): Promise<string> => {
    await send(method, target + rest);
    return `${done} connector ${name}.`;
  };
  const isHalted = ['PAUSED', 'STOPPED'].includes(status.connector.state);
  const slot = /postgres/i.test(config['connector.class'] ?? '')
    ? " Its replication slot stays too, and fills the database's disk. To drop it, use ottla connect delete --drop-slot instead."
    : '';
  const loss = `Its tasks stop, and its configuration is lost, with the secrets in it. Topics and their records stay.${slot}`;
  return (
    <>
      <DeleteAction
        noun="connector"
        name={name}
        needs={managesConnectors}
        target={target}
        next={link(['connectors'])}
        loss={loss}
      />
      <QuickAction
        label={isHalted ? 'Resume' : 'Pause'}
        needs={managesConnectors}
        run={isHalted ? call('PUT', '/resume', 'Resumed') : call('PUT', '/pause', 'Paused')}
      />
      <QuickAction
        label="Restart"
        needs={managesConnectors}
        run={call('POST', '/restart?includeTasks=true', 'Restarted')}
      />
      <Opener label="Edit" needs={managesConnectors} variant="primary">
        {(close) => <ConnectorForm existing={{ ...config, name }} onClose={close} />}
      </Opener>
    </>
  );
}
