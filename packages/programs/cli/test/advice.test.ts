/** What the command prints for typical mistakes. No server is needed. */
import { expect, it } from 'vitest';
import { freePort } from '../../node/test/support/free-port.ts';
import { ottla } from './typed.ts';

it.each([
  [['config', 'set', 'orders', 'retention.ms=7d'], 'ottla config set topic orders retention.ms=7d'],
  [['config', 'set', 'topic', 'orders'], 'ottla config set topic orders name=value'],
  [['topic', 'create', 'docs', '--config', 'retention.ms=7d', 'retention.bytes=1GiB'], '--config retention.bytes=1GiB'],
  [['quota', 'set', '--client-default', 'producer_byte_rate=10 megs'], 'MiB'],
  [['quota', 'set', '--client-default', 'request_percentage=much'], 'write request_percentage=1000'],
])('%j', async (typed, advice) => {
  const { code, err } = await ottla(...typed);

  expect([code, err]).toEqual([2, expect.stringContaining(advice)]);
});

it.each(['status', 'doctor', 'topic list', 'topic describe orders', 'consume orders', 'key get /a'])(
  '%s without a node explains how to start one',
  async (line) => {
    const port = await freePort();

    const { code, err } = await ottla(...line.split(' '), '--bootstrap-server', `127.0.0.1:${port}`);

    expect([code, err]).toEqual([1, expect.stringContaining(`port ${port} of localhost; run "ottla start"`)]);
    expect(err).toContain('a node with --join and "ottla demo" print theirs');
    expect(err).toContain('For an embedded node, give its directory in --data-dir');
  },
);
