import { expect, test } from 'vitest';
import { checkConsoleOrigin, checkHost } from '../src/origin.ts';

function check(changes: Record<string, string | undefined>, requiresLogin = false): void {
  const proxied = { host: '10.0.0.1:9095', origin: 'http://ottla.example:8080', 'x-requested-with': 'ottla-console' };
  const headers: typeof changes = { ...proxied, ...changes };
  const node = { requiresLogin, hostNames: ['ottla.example'], isOnLoopback: false };
  checkConsoleOrigin((name) => headers[name], 'POST', node);
}

test('the console passes a proxy that replaces the host, under any name if the node has logins', () => {
  expect(() => check({})).not.toThrow();
  expect(() => check({ origin: 'http://other.example' }, true)).not.toThrow();
});

test.each([
  [{ 'x-requested-with': undefined }, 'another origin'],
  [{ 'x-requested-with': 'com.example.app' }, 'another origin'],
  [{ 'sec-fetch-site': 'same-site' }, 'another origin'],
  [{ origin: 'http://other.example' }, 'http.allowed.hosts'],
  [{ origin: 'null' }, 'http.allowed.hosts'],
])('a request with %o is rejected', (changes, reason) => {
  expect(() => check(changes)).toThrow(reason);
});

test('SERVICE.NAMESPACE may be a public name, so it is rejected with a name that works', () => {
  const call =
    (host: string, isOnLoopback = false) =>
    () =>
      checkHost(() => host, { requiresLogin: false, hostNames: [], isOnLoopback });

  expect(call('ottla.dev:9095')).toThrow('for a Kubernetes Service, use "ottla.dev.svc"');
  expect(call('ottla.dev.svc:9095')).not.toThrow();
  expect(call('ottla.dev:9095', true)).toThrow('"ottla.dev"; use its address');
});
