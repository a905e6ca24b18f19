/** The state of the outboxes in applications' databases, from the keys that their processes keep below `/ottla-outbox/`. */
import { counted } from '@ottla/base';
import { type Coordination, jsonOf, type Key, textOf } from '@ottla/coordination';
import { type Finding, fine } from './finding.ts';

interface Report {
  readonly name: string;
  readonly schema: string;
  readonly waiting?: number;
  readonly oldestSeconds?: number;
  readonly rejected?: number;
  readonly rejection?: string;
  readonly blocked?: number;
  readonly abandoned?: number;
  /** The last failure of a relay, until one has worked again. */
  readonly error?: string;
}

interface Outbox {
  readonly path: string;
  readonly report: Report;
  readonly hasRelay: boolean;
  /** The value of the column `cluster` that this cluster's relays take. */
  readonly cluster: string;
}

const check = 'outboxes';
const prefix = '/ottla-outbox/';
/** A row that waits longer counts as stuck. A shorter wait is normal while a relay waits for its predecessor's lock to expire. */
const stuckSeconds = 30;

export async function checkOutboxes(coordination: Pick<Coordination, 'list'>): Promise<Finding[]> {
  const keys = new Map<string, Key>();
  for await (const key of coordination.list(prefix)) keys.set(key.path, key);
  const clusterKey = keys.get(`${prefix}cluster`);
  const cluster = clusterKey === undefined ? '' : textOf(clusterKey);
  return [...keys.values()].flatMap((key) => {
    const { path } = key;
    const report = path.endsWith('/report') ? reportOf(key) : undefined;
    if (report === undefined) return [];
    const findings = findingsOf({ path, report, hasRelay: keys.has(path.replace(/report$/, 'relay')), cluster });
    return findings.length > 0 ? findings : [fine(check, undefined, `${report.name} has a relay, and no row is stuck`)];
  });
}

/** All findings are only warnings, because scripts treat a `problem` as a fault of the cluster. */
function findingsOf(outbox: Outbox): Finding[] {
  const { name, schema, rejected = 0, rejection, blocked = 0, abandoned = 0 } = outbox.report;
  const table = `"${schema}".outbox`;
  const findings = relayFindingsOf(outbox);
  if (rejected > 0)
    findings.push(
      warning(
        `the cluster has rejected ${counted(rejected, 'row')} of ${name}${blocked > 0 ? `, and ${blocked} more wait for their keys` : ''}: ${rejection}`,
        `remove the cause, and the relay publishes the rows within five minutes, or at once after: update ${table} set retry_at = now() where error is not null; to give them up instead: delete from ${table} where error is not null`,
      ),
    );
  if (abandoned > 0)
    findings.push(
      warning(
        `${name} has ${counted(abandoned, 'row')} for another cluster, whose relay does not run`,
        `start the application of that cluster; if this cluster replaces it, run: update ${table} set cluster = '${outbox.cluster}' where cluster <> '${outbox.cluster}' and added_at < now() - interval '${stuckSeconds} s'`,
      ),
    );
  return findings;
}

function relayFindingsOf({ path, report, hasRelay }: Outbox): Finding[] {
  const { name, waiting = 0, oldestSeconds = 0, error } = report;
  const rows = waiting > 0 ? `; the oldest of ${counted(waiting, 'row')} has waited ${oldestSeconds} s` : '';
  const forget = `if the database is gone, run "ottla key delete ${path}"`;
  if (error !== undefined)
    return [
      warning(`the relay of ${name} fails${rows}: ${error}`, `remove the cause, and the relay continues; ${forget}`),
    ];
  if (!hasRelay)
    return [
      warning(
        `${name} has no relay${rows}`,
        `start a process that calls client.outbox without relay: false; ${forget}`,
      ),
    ];
  if (oldestSeconds < stuckSeconds) return [];
  return [
    warning(
      `the relay of ${name} is behind${rows}`,
      `check the load of the database and the log of the process that holds the lock, which "ottla lock list" shows`,
    ),
  ];
}

function warning(found: string, remedy: string): Finding {
  return { level: 'warning', check, node: undefined, found, remedy };
}

function reportOf(key: Key): Report | undefined {
  try {
    const report = jsonOf(key) as Partial<Report>;
    return typeof report.name === 'string' ? (report as Report) : undefined;
  } catch {
    // Another program has put the key there.
    return undefined;
  }
}
