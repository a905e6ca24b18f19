/** The frame of all pages: the login, and the page of each address. */

import { Component, type ReactNode, useEffect, useRef, useState } from 'react';
import { useAddress } from './address.ts';
import { ApiError, statusOf, useApi } from './api.ts';
import { AccessPage } from './pages/access.tsx';
import { BalancerPage } from './pages/balancer.tsx';
import { ConnectorPage, ConnectorsPage } from './pages/connectors.tsx';
import { CoordinationPage } from './pages/coordination.tsx';
import { GroupPage, GroupsPage } from './pages/groups.tsx';
import { LoginPage } from './pages/login.tsx';
import { MirrorPage, MirrorsPage } from './pages/mirrors.tsx';
import { NodePage } from './pages/node.tsx';
import { NodesPage } from './pages/nodes.tsx';
import { OverviewPage } from './pages/overview.tsx';
import { QueuePage, QueuesPage } from './pages/queues.tsx';
import { SchedulesPage } from './pages/schedules.tsx';
import { SchemasPage, SubjectPage } from './pages/schemas.tsx';
import { StandbyPage } from './pages/standby.tsx';
import { StoragePage } from './pages/storage.tsx';
import { TopicPage } from './pages/topic.tsx';
import { TopicsPage } from './pages/topics.tsx';
import { TransactionsPage } from './pages/transactions.tsx';
import { switchZone } from './preferences.ts';
import { loginPath } from './request.ts';
import type { RestResponse } from './rest-types.ts';
import { Sidebar } from './sidebar.tsx';
import { zone } from './time-zone.ts';
import { Page } from './ui/page.tsx';
import { Empty, Failure, Loading, Notice } from './ui/states.tsx';
import { Toast } from './ui/toast.tsx';

type Login = RestResponse<'describeLogin'>;

function pageAt([section = '', name = '', view = '']: readonly string[]): ReactNode {
  switch (section) {
    case '':
    case 'overview':
      return <OverviewPage />;
    case 'topics':
      return name === '' ? <TopicsPage /> : <TopicPage name={name} view={view || 'records'} />;
    case 'groups':
      return name === '' ? <GroupsPage /> : <GroupPage name={name} />;
    case 'queues':
      return name === '' ? <QueuesPage /> : <QueuePage name={name} view={view || 'jobs'} />;
    case 'schedules':
      return <SchedulesPage />;
    case 'nodes':
      return name === '' ? <NodesPage /> : <NodePage id={name} view={view || 'summary'} />;
    case 'balancer':
      return <BalancerPage />;
    case 'storage':
      return <StoragePage />;
    case 'mirrors':
      return name === '' ? <MirrorsPage /> : <MirrorPage name={name} />;
    case 'standby':
      return <StandbyPage />;
    case 'schemas':
      return name === '' ? <SchemasPage /> : <SubjectPage name={name} />;
    case 'connectors':
      return name === '' ? <ConnectorsPage /> : <ConnectorPage name={name} />;
    case 'transactions':
      return <TransactionsPage />;
    case 'coordination':
      return <CoordinationPage view={name || 'keys'} />;
    case 'access':
      return <AccessPage view={name || 'users'} />;
    default:
      return (
        <Page title="Not found">
          <Empty title="The console has no such page" />
        </Page>
      );
  }
}

export function App({ signInFailure }: { readonly signInFailure: string | undefined }): ReactNode {
  const { data, error, refetch } = useApi<Login>(loginPath);
  if (error instanceof ApiError && error.status === 401)
    return <LoginPage refusal={error} signInFailure={signInFailure} hasEnded={data !== undefined} />;
  if (data !== undefined) return <Frame login={data} isDisconnected={statusOf(error) === 0} />;
  return (
    <main className="alone">
      {error === null ? <Loading /> : <Failure error={error} retry={() => void refetch()} />}
    </main>
  );
}

function Frame({ login, isDisconnected }: { readonly login: Login; readonly isDisconnected: boolean }): ReactNode {
  const { path } = useAddress();
  const main = useRef<HTMLElement>(null);
  const page = path.slice(0, 2).join('/');
  const [shownZone, setShownZone] = useState(zone);
  const shownPage = useRef(page);
  useEffect(() => {
    if (shownPage.current !== page) main.current?.focus({ preventScroll: true });
    shownPage.current = page;
    scrollTo(0, 0);
  }, [page]);
  useEffect(() => {
    addEventListener('keydown', focusFilter);
    return () => removeEventListener('keydown', focusFilter);
  }, []);
  return (
    <div className="frame">
      <button type="button" className="skip" onClick={() => main.current?.focus()}>
        Skip to the content
      </button>
      <Sidebar login={login} onZone={() => setShownZone(switchZone())} />
      <main ref={main} tabIndex={-1}>
        {isDisconnected && (
          <Notice tone="bad">
            Disconnected: node {login.nodeId} does not answer. The page shows its last data, and reconnects by itself.
          </Notice>
        )}
        <Guard key={`${shownZone} ${page}`}>{pageAt(path)}</Guard>
      </main>
      <Toast />
    </div>
  );
}

function focusFilter(event: KeyboardEvent): void {
  const isTyping = event.target instanceof Element && event.target.closest('input, textarea, select, dialog') !== null;
  if (event.key !== '/' || isTyping) return;
  event.preventDefault();
  document.querySelector<HTMLElement>('input[type=search]')?.focus();
}

/** A fault of one page leaves the navigation working. */
class Guard extends Component<{ readonly children: ReactNode }, { readonly error: unknown }> {
  override state: { readonly error: unknown } = { error: undefined };

  static getDerivedStateFromError(error: unknown): { readonly error: unknown } {
    return { error };
  }

  override render(): ReactNode {
    const { error } = this.state;
    return error === undefined ? this.props.children : <Failure error={error} retry={() => location.reload()} />;
  }
}
