/** kcat writes Debian's package index to an installed node, one record for each package, and reads it back. */

import { expect } from 'vitest';
import type { SingleNode } from '../../support/cluster/single-node.ts';
import { hasProgram, runToEnd } from '../../support/processes.ts';
import { type Found, findKcat } from '../../support/requirements.ts';

/** The end of the log may still be in memory, and a full socket costs a small copy. */
const sentShareMin = 0.5;

export async function findPackageIndex(): Promise<Found<string>> {
  const kcat = await findKcat();
  const index = hasProgram('apt-cache') ? (await runToEnd(['apt-cache', 'dumpavail'])).stdout : '';
  return 'missing' in kcat || index === ''
    ? { missing: "Debian's package index needs kcat, and `apt-get update`" }
    : { found: index };
}

/** `path` is the way on which the node of the installed `program` should send the stored bytes. */
export async function checkPackageIndex(
  node: SingleNode,
  program: string,
  index: string,
  path: 'sendfile' | 'copy',
): Promise<void> {
  const topic = ['kcat', '-b', node.kafkaBootstrap(), '-t', 'packages', '-D', '\\n\\n'];
  const written = await runToEnd([...topic, '-P'], { input: index });
  const read = await runToEnd([...topic, '-C', '-e', '-q', '-X', 'check.crcs=true']);
  const metrics = await (await fetch(`http://${node.at('http')}/metrics`)).text();
  const metric = (name: string): number => Number(new RegExp(`^${name}\\S* (\\S+)`, 'm').exec(metrics)?.[1] ?? 0);
  const share = metric('ottla_log_sendfile_bytes_total') / Buffer.byteLength(index);
  const doctor = await runToEnd([program, 'doctor', '--all', '--bootstrap-server', node.bootstrap()]);
  console.log(`  ${Buffer.byteLength(index)} bytes of Debian's package index, ${share.toFixed(2)} of that by sendfile`);
  // A diff of the two texts would have many megabytes.
  expect.soft(read.stdout === index, `kcat has read another index: ${written.stderr}${read.stderr}`).toBe(true);
  if (path === 'sendfile') expect.soft(share, 'the share of sendfile').toBeGreaterThanOrEqual(sentShareMin);
  else expect.soft(share, 'the share of sendfile').toBe(0);
  expect.soft(metric('ottla_log_sendfile_enabled'), 'ottla_log_sendfile_enabled').toBe(path === 'sendfile' ? 1 : 0);
  expect.soft(doctor.stdout).toContain(path === 'sendfile' ? 'by sendfile' : 'koffi');
}
