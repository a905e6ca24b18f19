/** Creates the users of `sasl.users`, before the listeners for clients open. */
import { errorByCode, type Platform, succeeded, wait } from '@ottla/base';
import { type Broker, loginSettings } from '@ottla/broker';
import type { MetadataAccess } from '@ottla/metadata-core';
import { firstUserRetryMs } from '../limits.ts';
import { invalidSettings } from '../node-error.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { StartWatch } from './start-watch.ts';

interface StartingNode {
  readonly settings: NodeSettings;
  readonly broker: Broker;
  readonly metadata: Pick<MetadataAccess, 'image'>;
  readonly watch: StartWatch;
}

/** Throws a `NodeError` if the cluster refuses one. */
export async function createListedUsers(
  { timers, logger }: Pick<Platform, 'timers' | 'logger'>,
  { settings, broker, metadata, watch }: StartingNode,
): Promise<void> {
  const { users } = loginSettings(settings.resolved);
  if (users.size === 0) return;
  for (const [user, password] of users)
    for (;;) {
      const result = await broker.services.users.ensure(user, password);
      if (succeeded(result)) break;
      if (errorByCode(result.code)?.retriable !== true)
        throw invalidSettings(`the user ${user} of sasl.users cannot be created: ${result.message}`);
      const pause = wait(timers, firstUserRetryMs);
      await watch.waitFor(() => `the user ${user} is not created yet`, pause);
    }
  // In Kafka, a user that is taken out of the JAAS configuration is gone.
  const others = new Set([...metadata.image().credentials.values()].map(({ user }) => user));
  for (const user of users.keys()) others.delete(user);
  if (others.size > 0)
    logger.warn('login.users_not_listed', {
      message: `these users are not in sasl.users, and can log in until \`ottla user delete\`: ${[...others].join(', ')}`,
    });
}
