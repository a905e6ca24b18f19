import { Command } from 'commander';
import { expect, test } from 'vitest';
import { clientCommand } from '../../src/commands/client-options.ts';

function serverFrom(...flags: readonly string[]): unknown {
  const command = clientCommand(new Command('ottla'), 'list')
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  return command.parse(flags, { from: 'user' }).opts()['bootstrapServer'];
}

test('a port without a host is refused, and not treated as a host name', () => {
  expect(() => serverFrom('--bootstrap-server', '43683')).toThrow('write host:port, for example 127.0.0.1:43683');
  expect(() => serverFrom('--bootstrap-server', 'a:1, 2')).toThrow('127.0.0.1:2');
  expect(serverFrom('--bootstrap-server', 'a:1,b')).toBe('a:1,b');
});
