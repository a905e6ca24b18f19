/** The parts of a page. */
import { type ReactNode, useEffect } from 'react';
import { link, type Parameters } from '../address.ts';
import { visible } from '../text/bytes.ts';

interface PageProps {
  readonly title: string;
  /** The title and the path of the list that has this page. */
  readonly parent?: readonly [string, string];
  readonly badge?: ReactNode;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

export function Page({ title, parent, badge, actions, children }: PageProps): ReactNode {
  useEffect(() => {
    document.title = `${title} · Ottla`;
  }, [title]);
  return (
    <>
      <header className="page-head">
        {parent && (
          <a className="parent" href={link([parent[1]])}>
            {parent[0]}
          </a>
        )}
        <h1>{visible(title)}</h1>
        {badge}
        <div className="actions">{actions}</div>
      </header>
      {children}
    </>
  );
}

interface TabsProps {
  readonly base: readonly string[];
  /** Titles by the last segment of their paths. */
  readonly tabs: Readonly<Record<string, string>>;
  readonly current: string;
}

export function Tabs({ base, tabs, current }: TabsProps): ReactNode {
  return (
    <nav className="tabs" aria-label="Views">
      {Object.entries(tabs).map(([name, title]) => (
        <a key={name} href={link([...base, name])} aria-current={name === current ? 'page' : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

interface CardProps {
  readonly title?: string;
  readonly actions?: ReactNode;
  readonly children: ReactNode;
}

export function Card({ title, actions, children }: CardProps): ReactNode {
  return (
    <section className="card" aria-label={title}>
      {title !== undefined && (
        <header>
          <h2>{title}</h2>
          <div className="actions">{actions}</div>
        </header>
      )}
      {children}
    </section>
  );
}

interface FactsProps {
  readonly of: Readonly<Record<string, ReactNode>>;
  /** `lines`: each on a line of its own, instead of side by side. */
  readonly variant?: 'facts' | 'lines';
}

/** Figures by their names. */
export function Facts({ of, variant = 'facts' }: FactsProps): ReactNode {
  return (
    <dl className={variant}>
      {Object.entries(of).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

interface NameLinkProps {
  readonly to: string;
  readonly name: string;
  readonly parameters?: Parameters;
}

export function NameLink({ to, name, parameters }: NameLinkProps): ReactNode {
  return (
    <a className="name" href={link([to, name], parameters)}>
      {visible(name)}
    </a>
  );
}
