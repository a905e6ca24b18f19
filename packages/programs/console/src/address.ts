/** The address of a view. It is in the fragment, so the page works behind any path prefix. */
import { useSyncExternalStore } from 'react';

export type Parameters = Readonly<Record<string, string | number | undefined>>;

export interface Address {
  readonly path: readonly string[];
  readonly query: URLSearchParams;
}

function subscribe(changed: () => void): () => void {
  addEventListener('hashchange', changed);
  return () => removeEventListener('hashchange', changed);
}

export function useAddress(): Address {
  return addressOf(useSyncExternalStore(subscribe, () => location.hash));
}

function addressOf(fragment: string): Address {
  const [, path = '', query = ''] = /^#?\/?([^?]*)\??(.*)$/s.exec(fragment) ?? [];
  return { path: path.split('/').map(decoded), query: new URLSearchParams(query) };
}

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    // A typed percent sign stands for itself.
    return segment;
  }
}

/** Empty parameters are left out. */
export function queryOf(parameters: Parameters): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return given.length === 0
    ? ''
    : `?${new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString()}`;
}

export function link(path: readonly string[], parameters: Parameters = {}): string {
  return `#/${path.map(encodeURIComponent).join('/')}${queryOf(parameters)}`;
}

/** The present view with other parameters. */
export function linkWith(changes: Parameters): string {
  const { path, query } = addressOf(location.hash);
  return link(path, { ...Object.fromEntries(query), ...changes });
}

/** With `replace`, the history gets no new entry. */
export function go(target: string, how: 'push' | 'replace' = 'push'): void {
  history[how === 'push' ? 'pushState' : 'replaceState'](null, '', target);
  dispatchEvent(new HashChangeEvent('hashchange'));
}
