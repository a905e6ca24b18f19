import { type Logger, silentLogger } from '@ottla/base';

/** The logger of simulated clients. An SDK only logs an exception of its background work, such as a failed assertion, so this throws it again. */
export const clientLogger: Logger = {
  ...silentLogger,
  error: (event, fields) => {
    if (event === 'client.background.failed') throw new Error(`${event} ${JSON.stringify(fields)}`);
  },
};
