/**
 * The SQL with which `Inserter` adds outbox rows only inside an open transaction. A statement can *mark* a call by writing its id to a
 * transaction-local setting; a second statement that still finds the mark must be in the same transaction. Each statement reports its
 * result as the number of returned rows, because only that is read the same way in all database libraries.
 */
import type { NewRow } from './row.ts';
import { type Database, serverSql } from './table.ts';

/** The only parameter of an insert, as JSON. `database` and `server` are the expected ones. */
export interface Call extends Database {
  readonly id: string;
  readonly rows: readonly (NewRow & { readonly cluster: string | undefined })[];
  /** The library knows that a transaction is open. */
  readonly open?: boolean;
}

/** Any higher result means that the rows were inserted on an unexpected server; see `insertedOn`. */
export const insertResult = { notOpen: 0, inserted: 1, otherDatabase: 2 } as const;

const firstServerResult = 3;
const serverDigits = 3;

/** The result on this server if another one was expected. It is built from the microseconds of the server's start time. */
export function insertedOn(server: string): number {
  return firstServerResult + Number(server.slice(-serverDigits));
}

/** The ids of the marked calls. It lasts until the end of the transaction. */
const setting = 'ottla.pending_calls';
const pendingCalls = `coalesce(current_setting('${setting}', true), '')`;
/** In another database, a call stays marked. It may get a further insert, if the pool has moved there too. */
const isInDatabase = '(database = current_database())';

/** Its parameter is the id of a call. */
export const markSql: string = `select set_config('${setting}', ${pendingCalls} || $1::text, true)`;

/**
 * Inserts if the library knows that a transaction is open, or if the transaction has an id, which it gets with its
 * first write. Otherwise it marks the call. A call must not overtake an earlier one that is marked.
 */
export function insertOrMarkSql(schema: string): string {
  return insertSql(
    schema,
    `case when ${isInDatabase} and (open or pg_current_xact_id_if_assigned() is not null) and ${pendingCalls} = '' then true
      else set_config('${setting}', ${pendingCalls} || id, true) is null end`,
  );
}

/** Inserts once for each mark. It inserts nothing after a rollback, even if the pool has given the connection to another transaction. */
export function insertIfMarkedSql(schema: string): string {
  return insertSql(
    schema,
    `case when strpos(${pendingCalls}, id) = 0 then false
      when not ${isInDatabase} then true
      else set_config('${setting}', replace(${pendingCalls}, id, ''), true) is not null end`,
  );
}

/** The condition is evaluated once, before the first row gives the transaction an id. */
function insertSql(schema: string, isOpen: string): string {
  return `with call as materialized (
      select rows, server, ${isInDatabase} as is_in_database, ${isOpen} as is_open
      from json_to_record($1::text::json) as given (id text, database text, server text, open boolean, rows json)
    ), inserted as (
      insert into "${schema}".outbox (cluster, topic, key, value, options)
      select cluster, topic, decode(key, 'base64'), decode(value, 'base64'), options
      from call, json_to_recordset(rows) as given (cluster text, topic text, key text, value text, options text)
      where is_open and is_in_database
    )
    select 1 from call, generate_series(1, case
      when not is_open then ${insertResult.notOpen}
      when not is_in_database then ${insertResult.otherDatabase}
      when server is null or server = ${serverSql} then ${insertResult.inserted}
      else ${firstServerResult} + right(${serverSql}, ${serverDigits})::int end)`;
}
