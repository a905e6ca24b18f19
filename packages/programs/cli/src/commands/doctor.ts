/** `ottla doctor`. */

import type { Command } from 'commander';
import { findingsText } from '../output/findings.ts';
import { printJson, printLines } from '../output/print.ts';
import { type ClientFlags, clientCommand } from './client-options.ts';
import { queryServers, serversOf } from './query-servers.ts';

export function addDoctorCommand(program: Command): void {
  clientCommand(program, 'doctor')
    .description(
      'check addresses, disks, clocks, limits, the quorum and the replicas; exits with code 1 if there is a problem',
    )
    .option('--all', 'also list the checks that passed, as --json always does')
    .action(doctor);
}

async function doctor(flags: ClientFlags & { readonly all?: boolean }): Promise<void> {
  const servers = serversOf(flags);
  const { result: findings } = await queryServers(flags, (admin) => admin.diagnose({ servers }));
  if (findings.some(({ level }) => level === 'problem')) process.exitCode = 1;
  if (flags.json === true) printJson(findings);
  else printLines(...findingsText(findings, flags.all === true));
}
