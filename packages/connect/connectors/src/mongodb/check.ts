/** Tests a deployment for a source or a sink, and changes nothing. */

import { counted, printable } from '@ottla/base';
import type { CheckContext, Finding, PluginContext } from '@ottla/connect';
import type { MongoClient, Timestamp } from 'mongodb';
import { Capture, nameOf } from './capture.ts';
import { type Connection, connect, connectSource, explained, operationTimeOf } from './client.ts';
import { Topics } from './events.ts';
import { oplogHoursMin } from './limits.ts';
import type { SinkConfig, SourceConfig } from './settings.ts';

export async function checkSource(config: SourceConfig, context: CheckContext): Promise<Finding[]> {
  const capture = new Capture(config);
  return checking(await connectSource(config, context), async (connection) => {
    const { client } = connection;
    const stream = capture.watch(client, { startAtOperationTime: await operationTimeOf(connection) });
    await stream.tryNext().finally(() => stream.close());
    const collections = await capture.collections(client);
    const findings: Finding[] = [
      collections.length === 0
        ? {
            level: 'warning',
            message: 'No collection matches. Each item of collection.include.list is DATABASE.COLLECTION.',
          }
        : { level: 'ok', message: `The user can watch the changes of ${counted(collections.length, 'collection')}.` },
    ];
    for (const message of await capture.warnings(client)) findings.push({ level: 'warning', message });
    const topics = new Topics(config, (message) => findings.push({ level: 'error', message }));
    for (const ns of collections) topics.claim(ns);
    const needsImages =
      config['capture.mode'].includes('pre_image') || config['capture.mode.full.update.type'] === 'post_image';
    for (const one of collections.filter(({ hasImages }) => needsImages && !hasImages))
      findings.push({
        level: 'error',
        message: `${printable(nameOf(one))} keeps no images of changed documents. Run db.runCommand({ collMod: ${JSON.stringify(one.coll)}, changeStreamPreAndPostImages: { enabled: true } }).`,
      });
    // Many users may not read the oplog, and a router has none.
    return [...findings, ...(await oplogFindings(client).catch(() => []))];
  });
}

async function oplogFindings(client: MongoClient): Promise<Finding[]> {
  const oplog = client.db('local').collection<{ ts: Timestamp; o: { msg?: string } }>('oplog.rs');
  const [first, last] = await Promise.all(
    ([1, -1] as const).map((way) => oplog.findOne({}, { sort: { $natural: way } })),
  );
  if (!first || !last || first.o.msg === 'initiating set') return [];
  const hours = (last.ts.t - first.ts.t) / 3_600;
  const message = `The oplog covers ${hours.toFixed(1)} hours. A connector that stops for longer needs a new snapshot.`;
  return [
    hours >= oplogHoursMin
      ? { level: 'ok', message }
      : { level: 'warning', message: `${message} Enlarge it with replSetResizeOplog.` },
  ];
}

interface AuthInfo {
  readonly authenticatedUsers: readonly unknown[];
  readonly authenticatedUserPrivileges?: readonly {
    readonly resource: { readonly db?: string; readonly collection?: string; readonly anyResource?: boolean };
    readonly actions: readonly string[];
  }[];
}

export async function checkSink(config: SinkConfig, context: PluginContext): Promise<Finding[]> {
  return checking(await connect(config['connection.uri'], context), async ({ client }) => {
    const database = client.db(config.database);
    const status = await database.command({ connectionStatus: 1, showPrivileges: true });
    const { authenticatedUsers, authenticatedUserPrivileges = [] } = status['authInfo'] as AuthInfo;
    // Without a login, this fails if the server demands one.
    if (authenticatedUsers.length === 0) await database.listCollections({}, { nameOnly: true }).toArray();
    const granted = authenticatedUserPrivileges
      .filter(
        ({ resource: { db, collection, anyResource } }) =>
          anyResource ??
          ((db === '' || db === config.database) &&
            (collection === '' || !config.collection
              ? !collection?.startsWith('system.')
              : collection === config.collection)),
      )
      .flatMap(({ actions }) => actions);
    const lacking = ['insert', 'update', 'remove'].filter(
      (action) => authenticatedUsers.length > 0 && !granted.includes(action),
    );
    const name = printable(config.database);
    return [
      lacking.length === 0
        ? { level: 'ok', message: `The user can write to database ${name}.` }
        : {
            level: 'error',
            message: `The user lacks ${lacking.join(', ')} in database ${name}. Grant the role readWrite.`,
          },
    ];
  });
}

async function checking(
  connection: Connection,
  check: (connection: Connection) => Promise<Finding[]>,
): Promise<Finding[]> {
  try {
    const { version } = await connection.client.db('admin').command({ buildInfo: 1 });
    return [
      { level: 'ok', message: `Connected to MongoDB ${printable(String(version))}.` },
      ...(await check(connection)),
    ];
  } catch (thrown) {
    throw explained(thrown);
  } finally {
    await connection.close();
  }
}
