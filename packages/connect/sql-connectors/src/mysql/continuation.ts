/** Checks that a server has every change that the source has published, so that it can resume there. The checks throw if not. */
import { ConnectConfigError, type JsonObject, type PluginContext } from '@ottla/connect';
import { LostHistory, startOver } from '../source/change-log.ts';
import { readFileId } from './binlog.ts';
import type { MySql } from './database.ts';

/** Checks that this server's log still has a stored position. Resolves with the id of its file. */
export async function requirePosition(database: MySql, offset: JsonObject, context: PluginContext): Promise<string> {
  const { file, pos, changes = 0, file_id: storedId } = offset;
  const [, size] = (await database.query('show binary logs')).find(([name]) => name === file) ?? [];
  if (size === undefined)
    throw new LostHistory(
      `The server has removed the binary log ${JSON.stringify(file)}, so changes are missing. ${startOver}`,
    );
  // A partly published transaction begins at the position, so the file must go on behind it.
  if (Number(size) < Number(pos) + (Number(changes) > 0 ? 1 : 0))
    throw new LostHistory(`The binary log ends before the stored position, as after a restore. ${startOver}`);
  const fileId = await readFileId(database, file as string, context);
  // Offsets from before 0.8.0 have no id. An offset that an operator has set to another file may still have the id of the former one.
  if (typeof storedId === 'string' && storedId.startsWith(`${file as string}@`) && storedId !== fileId)
    throw new LostHistory(
      `The binary log ${JSON.stringify(file)} was created again since the source read it, as after a restore. ${startOver}`,
    );
  return fileId;
}

/** Checks that the log still has `end`, the position at which it ended when rows were last copied. */
export async function requireCopied(database: MySql, end: JsonObject, context: PluginContext): Promise<void> {
  await requirePosition(database, end, context).catch((cause: unknown) => {
    if (!(cause instanceof LostHistory)) throw cause;
    throw new LostHistory(
      `The binary log lacks changes that a snapshot has published, as after a restore. ${startOver}`,
      { cause },
    );
  });
}

/** Checks that this server has the transactions of an offset from another server. `gtid` is the partly published one. */
export async function requireTransactions(database: MySql, { gtids, gtid }: JsonObject): Promise<void> {
  if (typeof gtids !== 'string')
    throw new LostHistory(`The offsets are those of a server with another server_id, and have no GTIDs. ${startOver}`);
  if (!/^(1|ON)$/.test(String((await database.query('select @@log_slave_updates'))[0]?.[0])))
    throw new ConnectConfigError(
      `The offsets are those of another server, whose changes this one has not logged: log_slave_updates is OFF. ${startOver}`,
    );
  const published = [...gtids.split(','), gtid].filter((one) => typeof one === 'string' && one !== '') as string[];
  if (!(await (database.isMariaDb ? hasLogged : hasExecuted)(database, published)))
    throw new LostHistory(
      `The server lacks transactions that were published. If it is a replica that is still catching up, wait for it. If not: ${startOver}`,
    );
}

/** Whether MySQL has executed these GTIDs. The server's own check covers only the transactions that originated on it. */
async function hasExecuted(database: MySql, published: readonly string[]): Promise<boolean> {
  return (
    Number((await database.query('select gtid_subset(?, @@global.gtid_executed)', [published.join()]))[0]?.[0]) === 1
  );
}

/** Whether MariaDB has these GTIDs (DOMAIN-SERVER-NUMBER). If its log has none of a domain, its replication position counts instead. */
async function hasLogged(database: MySql, published: readonly string[]): Promise<boolean> {
  const [states = []] = await database.query('select @@gtid_binlog_state, @@gtid_slave_pos');
  const [logged = [], applied = []] = states.map((state) =>
    String(state)
      .split(',')
      .map((one) => one.split('-')),
  );
  return published.every((one) => {
    const [domain, server, number = '0'] = one.split('-');
    const own = logged.filter(([other]) => other === domain);
    if (own.length === 0)
      return applied.some(([other, , last = '0']) => other === domain && BigInt(last) >= BigInt(number));
    return own.some(([, origin, last = '0']) => origin === server && BigInt(last) >= BigInt(number));
  });
}
