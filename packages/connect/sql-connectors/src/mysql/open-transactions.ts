/** Lists InnoDB's open transactions in all databases. A polling source waits for them, or it would miss rows that commit late. */
import { ConnectConfigError } from '@ottla/connect';
import { codeOf, type Database, type OpenTransactions, withoutWaitAdvice } from '../database.ts';

/**
 * Returns the other sessions' transactions that may write, keyed by start time; undefined if the server's list is stale.
 * The server refreshes `innodb_trx` only after nobody has read it for 100 ms. To detect a stale list, we open a transaction and put a new
 * `nonce` into the text of our query. The list is fresh only if our own row shows that text.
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
  // Only the start time is stable: `trx_id` changes at the first write, and an XA transaction can outlive its connection.
  return new Map(others.map(([, connection, started]) => [String(started), `connection ${String(connection)}`]));
}
