import { expect, test } from 'vitest';
import { listenOn } from '../src/index.ts';

/** A machine on which only `0.0.0.0` can be bound. */
function failingWith(code: string): (host: string) => Promise<string> {
  return (host) =>
    host === '0.0.0.0'
      ? Promise.resolve(host)
      : Promise.reject(new Error('cannot listen', { cause: Object.assign(new Error('listen'), { code }) }));
}

test.each(['EAFNOSUPPORT', 'EADDRNOTAVAIL'])('all addresses are those of IPv4 after %s', async (code) => {
  expect(await listenOn('::', failingWith(code))).toBe('0.0.0.0');
});

test('a port in use is no reason to leave out IPv6', async () => {
  await expect(listenOn('::', failingWith('EADDRINUSE'))).rejects.toThrow('cannot');
});

test('one address never turns into all', async () => {
  await expect(listenOn('::1', failingWith('EAFNOSUPPORT'))).rejects.toThrow('cannot');
});
