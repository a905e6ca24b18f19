/** Advice for the errors of PostgreSQL that come from the set-up of an outbox. */
import { messageOf } from '@ottla/base';
import { RequestFailedError } from '@ottla/client-core';

const undefinedTable = '42P01';
const undefinedSchema = '3F000';
const insufficientPrivilege = '42501';

/** Undefined for an error that has another cause. */
export function explained(error: unknown, schema: string): Error | undefined {
  // Drizzle has the error of PostgreSQL in `cause`, and Prisma has its code in the message.
  const cause = (error as { cause?: unknown } | undefined)?.cause ?? error;
  const code = /Code: `(\w{5})`/.exec(messageOf(cause))?.[1] ?? (cause as { code?: unknown } | undefined)?.code;
  if (code === undefinedTable || code === undefinedSchema)
    return new RequestFailedError(
      `the table ${schema}.outbox does not exist in this database; give client.outbox a pool for the database of the transaction, and do not drop its tables`,
      { cause: error },
    );
  if (code !== insufficientPrivilege) return undefined;
  return new RequestFailedError(
    `the database user may not use ${schema}.outbox (${messageOf(cause).trim()}); run: grant usage on schema "${schema}" to THE_USER; grant select, insert, update, delete on "${schema}".outbox, "${schema}".outbox_identity to THE_USER`,
    { cause: error },
  );
}
