/** The error of a session that has ended without being closed. */
import { OttlaClientError } from './client-error.ts';

/**
 * The session has ended, or may have. Treat its keys, leaderships and locks as lost. Open another session and start
 * again.
 */
export class SessionLostError extends OttlaClientError<'sessionLost'> {
  static override readonly ottlaName: string = 'SessionLostError';

  constructor(message: string, details?: { readonly cause?: unknown }) {
    super('sessionLost', message, { retriable: true, ...details });
  }
}
