/** The states of a view: loading, empty, refused, disconnected, failed. */
import type { PropsWithChildren, ReactNode } from 'react';
import { messageOf, type Reading, statusOf } from '../api.ts';
import { sentence } from '../text/format.ts';
import { Icon, type IconName } from './icon.tsx';

export type Tone = 'good' | 'warning' | 'bad' | 'neutral' | 'accent';

export function Loaded<Data>({
  query,
  children,
}: {
  readonly query: Reading<Data>;
  readonly children: (data: Data) => ReactNode;
}): ReactNode {
  const { data, error, refetch } = query;
  const status = statusOf(error);
  if (error !== null && (data === undefined || status === 403 || status === 404))
    return <Failure error={error} retry={() => void refetch()} />;
  if (data === undefined) return <Loading />;
  return (
    <>
      {error !== null && status !== 0 && <Notice>This may be out of date. {sentence(error.message)}</Notice>}
      {children(data)}
    </>
  );
}

export function Loading(): ReactNode {
  return (
    <div className="loading" role="status" aria-label="Loading">
      <span />
      <span />
      <span />
    </div>
  );
}

const titles = new Map([
  [0, 'Disconnected'],
  [400, 'Invalid request'],
  [403, 'Not allowed'],
  [404, 'Not found'],
]);

export function Failure({ error, retry }: { readonly error: unknown; readonly retry: () => void }): ReactNode {
  const status = statusOf(error) ?? 500;
  return (
    <Empty icon={status === 403 ? 'refused' : 'warning'} title={titles.get(status) ?? 'Not available'}>
      <p>{sentence(messageOf(error))}</p>
      {status !== 403 && (
        <button type="button" onClick={retry}>
          Try again
        </button>
      )}
    </Empty>
  );
}

interface EmptyProps {
  readonly title: string;
  readonly icon?: IconName;
  readonly children?: ReactNode;
}

export function Empty({ title, icon = 'empty', children }: EmptyProps): ReactNode {
  return (
    <div className="empty" role="status">
      <Icon name={icon} />
      <strong>{title}</strong>
      {typeof children === 'string' ? <p>{children}</p> : children}
    </div>
  );
}

type TonedProps = PropsWithChildren<{ readonly tone?: Tone }>;

export function Notice({ tone = 'warning', children }: TonedProps): ReactNode {
  return (
    <div className={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      <Icon name={tone === 'good' ? 'fine' : 'warning'} />
      <div>{children}</div>
    </div>
  );
}

export function Incomplete({ because }: { readonly because: string | undefined }): ReactNode {
  return because !== undefined && <Notice>The list is incomplete. {sentence(because)}</Notice>;
}

/** The figures by which a list is sorted could not be read. */
export function SortFailure({ error }: { readonly error: Error | null }): ReactNode {
  return error !== null && <Notice>The order may be wrong. {sentence(error.message)}</Notice>;
}

export function Badge({ tone = 'neutral', children }: TonedProps): ReactNode {
  return <span className={`badge ${tone}`}>{children}</span>;
}
