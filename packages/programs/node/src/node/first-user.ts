/** Creates the user `admin` from `admin.password.file`, before the listeners for clients open. */
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { ErrorCode, errorByCode, fileSystemError, type Platform, passwordOfFile, succeeded, wait } from '@ottla/base';
import { type Broker, loginSettings } from '@ottla/broker';
import { firstUserRetryMs } from '../limits.ts';
import { invalidSettings, type NodeError } from '../node-error.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { StartWatch } from './start-watch.ts';

/** Throws a `NodeError` if the user is needed and cannot be created. */
export async function createFirstUser(
  { timers, logger }: Pick<Platform, 'timers' | 'logger'>,
  { settings, broker, watch }: { readonly settings: NodeSettings; readonly broker: Broker; readonly watch: StartWatch },
): Promise<void> {
  const file = loginSettings(settings.resolved).adminPasswordFile;
  if (file === undefined) return;
  const reason = (): string => 'the user admin is not created yet';
  for (;;) {
    const result = await broker.services.users.createFirst(() => readPassword(resolve(file)));
    if (succeeded(result)) return;
    // The node must start, so that the level of the cluster can be raised.
    if (result.code === ErrorCode.UNSUPPORTED_VERSION) {
      logger.warn('login.admin_not_created', { reason: result.message });
      return;
    }
    if (errorByCode(result.code)?.retriable !== true) throw problem(result.message);
    await watch.waitFor(reason, wait(timers, firstUserRetryMs));
  }
}

async function readPassword(path: string): Promise<string> {
  const bytes = await readFile(path).catch((error: unknown) => {
    throw problem(fileSystemError('read', path, error).message);
  });
  const password = passwordOfFile(bytes);
  if (password === undefined) throw problem(`${path} must contain the password as one line of text`);
  return password;
}

function problem(cause: string): NodeError {
  return invalidSettings(`the user admin cannot be created from admin.password.file: ${cause}`);
}
