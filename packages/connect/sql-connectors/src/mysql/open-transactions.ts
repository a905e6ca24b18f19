/** The open transactions of InnoDB, in all databases of the server. */
import { ConnectConfigError } from '@ottla/connect';
import { codeOf, type Database, type OpenTransactions, withoutWaitAdvice } from '../database.ts';

/**
 * The server caches this list until nobody has read it for 100 ms. It is current if it has this very query, which `nonce` tells from
 * earlier ones. Otherwise the result is undefined.
 */
export async function openTransactionsOf(database: Database, nonce: number): Promise<OpenTransactions | undefined> {
  const [[isReadOnly] = []] = await database.query('select @@read_only');
  if (!['0', 'OFF'].includes(String(isReadOnly)))
    throw new ConnectConfigError(
      `The server is read-only, and a replica does not show the open transactions of its primary. Poll the primary. ${withoutWaitAdvice}`,
    );
  await database.query('start transaction with consistent snapshot, read only');
  const rows = await database
    .query(
      `select trx_query like '%nonce ${nonce};%' and trx_mysql_thread_id = connection_id(), trx_mysql_thread_id, trx_started
      from information_schema.innodb_trx
      where trx_mysql_thread_id = connection_id() or not (trx_is_read_only or trx_autocommit_non_locking)`,
    )
    .catch((error: unknown) => {
      if (codeOf(error) !== 'ER_SPECIFIC_ACCESS_DENIED_ERROR') throw error;
      throw new ConnectConfigError(
        `The user may not list open transactions. Grant ${database.address.user} the PROCESS privilege. ${withoutWaitAdvice}`,
      );
    })
    .finally(() => database.query('commit'));
  const others = rows.filter(([isOwn]) => Number(isOwn) !== 1);
  if (others.length === rows.length) return undefined;
  // A transaction gets another `trx_id` with its first write, and loses its connection when an XA client leaves. Its start stays.
  return new Map(others.map(([, connection, started]) => [String(started), `connection ${String(connection)}`]));
}
