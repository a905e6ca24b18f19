/**
 * Checks that the server's settings and the user's privileges allow reading the binlog, and that it has all changes of the captured tables.
 */

import type { Finding } from '@ottla/connect';
import { codeOf, fullName, quoteTable, type Raw, type TableName } from '../database.ts';
import type { Filter } from '../source/filter.ts';
import type { Refusal } from '../source/refusals.ts';
import type { MySql } from './database.ts';
import { unknownInCatalog } from './known-catalog.ts';

/** The required server variables. A server may lack the last two, which is fine, because it then lacks those features. */
const needed = {
  log_bin: 'ON',
  binlog_format: 'ROW',
  binlog_row_image: 'FULL',
  binlog_row_metadata: 'FULL',
  binlog_transaction_compression: 'OFF',
  binlog_row_value_options: '',
};

export interface CheckOptions {
  readonly filter: Filter;
  /** False if the source only takes a snapshot. The binary log is not checked then. */
  readonly follows: boolean;
  readonly acceptsCascades: boolean;
}

/** Checks the server and the captured tables, without changing anything. */
export async function checkServer(
  database: MySql,
  { filter, follows, acceptsCascades }: CheckOptions,
): Promise<Refusal[]> {
  const tables = (await database.tables(false)).filter((table) => filter.hasTable(table));
  const ofCatalog = await unknownInCatalog(database, filter, follows);
  const findings: Refusal[] = follows ? await checkSettings(database) : [];
  if (follows && findings.every(({ level }) => level !== 'error'))
    findings.push(
      ...(await unlogged(database, tables)).map((message) => ({ level: 'error', message }) as const),
      ...(await cascades(database, tables, acceptsCascades)),
    );
  if (tables.length === 0)
    ofCatalog.push({
      level: 'warning',
      message:
        'No table that the user can see matches table.include.list. Write names with their database, as in shop.orders.',
    });
  else findings.push({ level: 'ok', message: `Captured tables: ${tables.length}.` });
  return [...findings, ...ofCatalog];
}

/** The file, the position, the databases that are logged and ignored, and in MySQL the executed GTIDs. */
export async function logStatusOf(database: MySql): Promise<Raw[]> {
  const [status = []] = await database.query('show binary log status').catch((error: unknown) => {
    if (codeOf(error) !== 'ER_PARSE_ERROR') throw error;
    return database.query('show master status');
  });
  return status;
}

async function checkSettings(database: MySql): Promise<Finding[]> {
  const findings: Finding[] = [];
  const error = (message: string): void => void findings.push({ level: 'error', message });
  const rows = await database.query(
    "show global variables where variable_name like '%binlog%' or variable_name = 'log_bin'",
  );
  const variables = new Map(rows.map(([name, value]) => [String(name), String(value)]));
  if (!variables.has('binlog_row_metadata'))
    error(`${database.product} is too old. MySQL 8.0 or MariaDB 10.5 is needed.`);
  for (const [name, wanted] of Object.entries(needed)) {
    const value = variables.get(name) ?? wanted;
    if (value === wanted) continue;
    const now = name === 'log_bin' ? 'Start the server with --log-bin' : `Run SET GLOBAL ${name} = '${wanted}'`;
    error(`${name} is ${value}. ${now}, and put that into the server's option file.`);
  }
  const [, user = '', host = ''] =
    /^(.*)@(.*)$/s.exec(String((await database.query('select current_user()'))[0]?.[0])) ?? [];
  const account = [user, host].map((part) => (part === '' ? "''" : database.quote(part))).join('@');
  const grant = `Run GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO ${account}.`;
  const isDenied = await database.query('show binary logs').then(
    () => false,
    (cause: unknown) => {
      if (!['ER_SPECIFIC_ACCESS_DENIED_ERROR', 'ER_NO_BINARY_LOGGING'].includes(codeOf(cause))) throw cause;
      return codeOf(cause) !== 'ER_NO_BINARY_LOGGING';
    },
  );
  // Privileges may also come from roles, which this does not show.
  const grants = (await database.query('show grants')).map(String).join('\n');
  if (isDenied) error(`The user may not read the log. ${grant}`);
  else if (!/REPLICATION (SLAVE|REPLICA)\b|ALL PRIVILEGES ON \*/.test(grants))
    findings.push({ level: 'warning', message: `The user seems to lack REPLICATION SLAVE. ${grant}` });
  return findings;
}

async function unlogged(database: MySql, tables: readonly TableName[]): Promise<string[]> {
  const [only = [], ignored = []] = (await logStatusOf(database))
    .slice(2, 4)
    .map((list) => String(list).split(',').filter(Boolean));
  const messages = [...new Set(tables.map(({ schema }) => schema))].flatMap((schema) => {
    if (only.length > 0 ? only.includes(schema) : !ignored.includes(schema)) return [];
    const option = only.length > 0 ? 'binlog_do_db' : 'binlog_ignore_db';
    return `The server does not log the changes of the database ${schema}. Start it without ${option}.`;
  });
  const [[relays] = []] = await database.query('select @@log_slave_updates');
  // `show replica status` needs a privilege that many users lack, so its error is ignored.
  if (!/^(1|ON)$/.test(String(relays)) && (await database.query('show replica status').catch(() => [])).length > 0)
    messages.push(
      'The server is a replica and does not log the changes of its primary. Start it with --log-slave-updates.',
    );
  return messages;
}

/** Reports cascading foreign keys, whose changes InnoDB does not log. MySQL 9.6 logs them if `innodb_native_foreign_keys` is OFF. */
async function cascades(database: MySql, tables: readonly TableName[], areAccepted: boolean): Promise<Refusal[]> {
  const [[, isNative] = []] = await database.query("show global variables like 'innodb_native_foreign_keys'");
  const findings: Refusal[] = [];
  // The information schema hides foreign keys from a user who may only read.
  for (const table of isNative === 'OFF' ? [] : tables) {
    const [[, text] = []] = await database.query(`show create table ${quoteTable(database, table)}`).catch(() => []);
    const actions =
      String(text).match(/(?<=^ {2}CONSTRAINT .* FOREIGN KEY .*)ON (DELETE|UPDATE) (CASCADE|SET NULL)/gm) ?? [];
    if (actions.length === 0) continue;
    const cause = `${fullName(table)} has ${[...new Set(actions)].join(' and ')}, whose changes the server does not log.`;
    const repair = `repair the topic after such a change with ottla connect snapshot NAME ${fullName(table)}`;
    findings.push(
      areAccepted
        ? { level: 'warning', message: `${cause} Let the application change these rows itself, or ${repair}.` }
        : {
            level: 'error',
            message: `${cause} Remove the action, or exclude the table. Or set accept.unlogged.cascades to true, and ${repair}.`,
            damagesTopic: true,
          },
    );
  }
  return findings;
}
