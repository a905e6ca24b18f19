/** Checks of one node: its addresses, its disk, its limits and its partitions. */
import type { ExaminedNode, NodeExamination } from '../types.ts';
import { checkDamage } from './check-damage.ts';
import { type Finding, fine } from './finding.ts';

/** A sync that takes longer is slow for an SSD, or the disk is busy. */
const syncMsSlow = 10;
/** With such a disk, each acknowledgement takes noticeably long. */
const syncMsTooSlow = 100;
/** Enough for some thousand partitions and connections. */
const openFilesWanted = 16_384;
const gibibyte = 1024 ** 3;

/** Connects to an address, and to the one that `nodeId` advertises there. Resolves to the reason for a failure, or to undefined. */
export type TryAddress = (address: string, nodeId?: number) => Promise<string | undefined>;

export async function checkNode(node: ExaminedNode, tryAddress: TryAddress | undefined): Promise<readonly Finding[]> {
  const { id, address, examination, unreachableBecause } = node;
  if (examination === undefined) {
    const found = `${address}: ${unreachableBecause ?? ''}`;
    const remedy = `start the node, or check its advertised address (advertised.host, advertised.listeners, host) and the network`;
    return [{ level: 'problem', check: 'gRPC address', node: id, found, remedy }];
  }
  return [
    fine('gRPC address', id, address),
    await checkKafkaAddress(id, examination, tryAddress),
    checkSyncs(id, examination),
    checkSpace(id, examination),
    ...ownFindings(id, examination),
    checkOpenFiles(id, examination),
    checkPartitions(id, examination),
    ...checkExpiry(id, examination),
    ...checkReadPath(id, examination),
    ...checkDamage(id, examination),
    ...checkLogins(id, examination),
  ];
}

async function checkKafkaAddress(
  node: number,
  { kafkaAddress, openPorts = [] }: NodeExamination,
  tryAddress: TryAddress | undefined,
): Promise<Finding> {
  const check = 'Kafka address';
  if (kafkaAddress === undefined) return fine(check, node, 'none');
  if (tryAddress === undefined) return fine(check, node, `${kafkaAddress}, not tried on a virtual network`);
  // Request metadata only on a port without logins. Any other would count the request as a failed login.
  const isOpen = openPorts.some((port) => port.startsWith('Kafka '));
  const reason = await tryAddress(kafkaAddress, isOpen ? node : undefined);
  if (reason === undefined) return fine(check, node, kafkaAddress);
  const remedy =
    'Kafka clients get this address from the cluster: set advertised.listeners to one that they can reach; for a container with a published port, OTTLA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:PORT';
  return { level: 'problem', check, node, found: `${kafkaAddress}: ${reason}`, remedy };
}

function ownFindings(node: number, { findings = [] }: NodeExamination): readonly Finding[] {
  return findings.map(({ level, check, found, remedy }) =>
    level === 'ok'
      ? fine(check, node, found)
      : { level: level === 'problem' ? level : 'warning', check, node, found, remedy },
  );
}

function checkExpiry(node: number, { expiryPausedBecause }: NodeExamination): readonly Finding[] {
  if (expiryPausedBecause === undefined) return [];
  const remedy =
    'check the clocks of the machines, and correct the wrong one; retention and compaction then continue by themselves';
  return [{ level: 'warning', check: 'expiry', node, found: `paused: ${expiryPausedBecause}`, remedy }];
}

/** Copying is slower but correct, so it is no warning. */
function checkReadPath(node: number, { readPath }: NodeExamination): readonly Finding[] {
  if (readPath === undefined) return [];
  const found = readPath.usesSendfile ? 'by sendfile; copied for TLS and gRPC' : `copied: ${readPath.reason}`;
  return [fine('reads', node, found)];
}

function checkLogins(node: number, { openPorts }: NodeExamination): readonly Finding[] {
  if (openPorts === undefined) return [];
  const found = `other machines need none on ${openPorts.join(', ')}`;
  const remedy =
    'everyone who reaches these ports can use the cluster: `ottla security init DIR` writes settings with TLS and logins';
  return [{ level: 'warning', check: 'logins', node, found, remedy }];
}

function checkSyncs(node: number, { disk }: NodeExamination): Finding {
  const check = 'sync of the disk';
  const sorted = [...disk.syncMs].sort((a, b) => a - b);
  const median = sorted[sorted.length >> 1];
  if (median === undefined) return fine(check, node, 'not measured');
  const found = `${median.toFixed(2)} ms, at most ${(sorted.at(-1) ?? median).toFixed(2)} ms`;
  if (median <= syncMsSlow) return fine(check, node, found);
  const remedy = 'every acknowledged write waits for a sync: use a local SSD, and keep other heavy work off this disk';
  return { level: median > syncMsTooSlow ? 'problem' : 'warning', check, node, found, remedy };
}

function checkSpace(node: number, { disk }: NodeExamination): Finding {
  const check = 'free space';
  const { freeBytes, volumeBytes, minFreeBytes, directory } = disk;
  if (freeBytes < 0) return fine(check, node, 'unknown');
  const found = `${inGibibytes(freeBytes)} of ${inGibibytes(volumeBytes)} GiB at ${directory}`;
  if (freeBytes >= 2 * minFreeBytes) return fine(check, node, found);
  const remedy =
    'delete records or topics (admin.deleteRecords, ottla topic delete), shorten the retention (for a queue, with keep.completed), delete files of other programs, or enlarge the volume';
  const isShort = freeBytes < minFreeBytes;
  const effect = isShort ? 'clients cannot write' : `below ${inGibibytes(minFreeBytes)} GiB clients cannot write`;
  return { level: isShort ? 'problem' : 'warning', check, node, found: `${found}; ${effect}`, remedy };
}

function checkOpenFiles(node: number, { openFilesMax }: NodeExamination): Finding {
  const check = 'open files';
  if (openFilesMax === undefined) return fine(check, node, 'no limit known');
  if (openFilesMax >= openFilesWanted) return fine(check, node, `at most ${openFilesMax}`);
  const remedy = `raise the limit for the node to ${openFilesWanted} or more: ulimit -n, or LimitNOFILE of systemd`;
  return { level: 'warning', check, node, found: `at most ${openFilesMax} with all connections`, remedy };
}

function checkPartitions(node: number, { partitions }: NodeExamination): Finding {
  const check = 'partitions';
  const { leading, failed, underMinIsr, underReplicated } = partitions;
  const problems = [
    ...part(failed, 'stopped by an error on this node'),
    ...part(underMinIsr, 'with too few in-sync replicas for acks=all'),
  ];
  const found = [`leads ${leading}`, ...problems, ...part(underReplicated, 'under-replicated')].join(', ');
  if (problems.length > 0) {
    const remedy =
      'start or replace the nodes with the other replicas; ottla topic describe shows them, and the log of the node errors';
    return { level: 'problem', check, node, found, remedy };
  }
  if (underReplicated === 0) return fine(check, node, found);
  const remedy =
    'replicas are away or catch up; if it lasts, replace the nodes out of service: see ottla topic describe, and ottla_replica_lag_seconds';
  return { level: 'warning', check, node, found, remedy };
}

function part(count: number, what: string): readonly string[] {
  return count === 0 ? [] : [`${count} ${what}`];
}

function inGibibytes(bytes: number): string {
  return (bytes / gibibyte).toFixed(1);
}
