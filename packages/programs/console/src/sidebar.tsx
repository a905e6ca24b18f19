/** The menu, and the user's account and preferences. On a narrow screen, a button unfolds them. */
import { type ReactNode, useState } from 'react';
import { link, useAddress } from './address.ts';
import { send } from './api.ts';
import { switchTheme } from './preferences.ts';
import { loginPath } from './request.ts';
import type { RestResponse } from './rest-types.ts';
import { zone } from './time-zone.ts';
import { QuickAction } from './ui/dialog.tsx';
import { Brand, Icon, type IconName } from './ui/icon.tsx';

interface SidebarProps {
  readonly login: RestResponse<'describeLogin'>;
  /** Switches between local time and UTC. */
  readonly onZone: () => void;
}

/** The sections below each heading. A section's name is also its path, its icon and its title. */
const menu: Readonly<Record<string, readonly IconName[]>> = {
  Data: ['topics', 'groups', 'schemas', 'connectors', 'transactions'],
  Jobs: ['queues', 'schedules'],
  Cluster: ['nodes', 'balancer', 'storage', 'coordination', 'access'],
  'Other clusters': ['mirrors', 'standby'],
};

export function Sidebar(props: SidebarProps): ReactNode {
  const current = useAddress().path[0] || 'overview';
  const [isOpen, setOpen] = useState(false);
  const entryOf = (name: IconName): ReactNode => (
    <a
      key={name}
      href={link([name])}
      aria-current={name === current ? 'page' : undefined}
      onClick={() => setOpen(false)}
    >
      <Icon name={name} />
      {name.charAt(0).toUpperCase() + name.slice(1)}
    </a>
  );
  return (
    <aside className={isOpen ? undefined : 'folded'}>
      <Brand />
      <button type="button" className="menu" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Menu
      </button>
      <nav aria-label="Sections">
        {entryOf('overview')}
        {Object.entries(menu).map(([heading, names]) => (
          <div key={heading} role="group" aria-label={heading}>
            <small aria-hidden="true">{heading}</small>
            {names.map(entryOf)}
          </div>
        ))}
      </nav>
      <Account {...props} />
    </aside>
  );
}

function Account({ login, onZone }: SidebarProps): ReactNode {
  const logOut = async (): Promise<string> => {
    await send('DELETE', loginPath);
    location.reload();
    return 'Logged out.';
  };
  return (
    <div className="account">
      <div>
        <strong>{login.user ?? 'No login'}</strong>
        {login.groups?.length === 0 && <small>No groups</small>}
        {login.groups !== undefined && login.groups.length > 0 && (
          <details>
            <summary>Your groups ({login.groups.length})</summary>
            {login.groups.map((group) => (
              <div key={group}>{group}</div>
            ))}
          </details>
        )}
        <small>
          Node {login.nodeId} · {login.version}
        </small>
      </div>
      <button type="button" className="quiet" title="Switch between local time and UTC" onClick={onZone}>
        <Icon name="schedules" />
        {zone() === 'UTC' ? 'UTC' : 'Local time'}
      </button>
      <button type="button" className="quiet" aria-label="Switch between light and dark" onClick={switchTheme}>
        <Icon name="theme" />
      </button>
      {login.isSession && <QuickAction label="Log out" needs={[]} run={logOut} />}
    </div>
  );
}
