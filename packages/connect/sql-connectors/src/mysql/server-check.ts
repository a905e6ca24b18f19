/** The settings and privileges that reading the binary log needs. */
import type { Finding } from '@ottla/connect';
import { codeOf, fullName } from '../database.ts';
import type { Filter } from '../source/filter.ts';
import { loadReader } from './binlog.ts';
import type { MySql } from './database.ts';

/** A server that lacks one of the last two does not have that feature. */
const needed = {
  log_bin: 'ON',
  binlog_format: 'ROW',
  binlog_row_image: 'FULL',
  binlog_row_metadata: 'FULL',
  binlog_transaction_compression: 'OFF',
  binlog_row_value_options: '',
};

/** Changes nothing. */
export async function checkServer(database: MySql, filter: Filter): Promise<Finding[]> {
  await loadReader();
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
  await database.query('show binary logs').catch((cause: unknown) => {
    if (codeOf(cause) === 'ER_SPECIFIC_ACCESS_DENIED_ERROR')
      error('The user may not read the log. Run GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* for it.');
    else if (codeOf(cause) !== 'ER_NO_BINARY_LOGGING') throw cause;
  });
  // Privileges may also come from roles, which this does not show.
  const grants = (await database.query('show grants')).map(String).join('\n');
  if (!/REPLICATION (SLAVE|REPLICA)\b|ALL PRIVILEGES ON \*/.test(grants))
    findings.push({ level: 'warning', message: 'The user seems to lack REPLICATION SLAVE. Grant it ON *.*.' });
  const tables = (await database.tables(false)).filter((table) => filter.hasTable(table));
  for (const table of tables)
    for (const { name, type, sqlType } of (await database.describe(table))?.columns ?? [])
      if (type === undefined && filter.hasColumn(table, name))
        findings.push({
          level: 'warning',
          message: `${fullName(table)}.${name} is left out, because it is a ${sqlType}.`,
        });
  if (tables.length > 0) return [...findings, { level: 'ok', message: `Captured tables: ${tables.length}.` }];
  const message =
    'No table that the user can see matches table.include.list. Write names with their database, as in shop.orders.';
  return [...findings, { level: 'warning', message }];
}
