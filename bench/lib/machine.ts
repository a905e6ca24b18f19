/** The machine of a measurement, for the report. */
import { existsSync, readFileSync } from 'node:fs';
import { cpus, release, totalmem, type } from 'node:os';

/** The default of Linux. It matters also on loopback, where BBR paces the packets with timers. */
const congestionControlFile = '/proc/sys/net/ipv4/tcp_congestion_control';

/** A short description of this machine. */
export function describeMachine(): Readonly<Record<string, string>> {
  const processors = cpus();
  return {
    processors: `${processors.length} × ${processors[0]?.model.trim() ?? 'unknown'}`,
    memory: `${(totalmem() / 1024 ** 3).toFixed(0)} GiB`,
    system: `${type()} ${release()}`,
    ...(existsSync(congestionControlFile) && { tcp: `TCP with ${readFileSync(congestionControlFile, 'utf8').trim()}` }),
    node: process.version,
  };
}
