/** `ottla doctor`. */

import type { Finding } from '@ottla/admin';
import type { Command } from 'commander';
import { printJson, printLines, printTable } from '../output/print.ts';
import { type ClientFlags, clientCommand, counted } from './client-options.ts';
import { queryServers, serversOf } from './query-servers.ts';

/** Adds the command. */
export function addDoctorCommand(program: Command): void {
  clientCommand(
    program
      .command('doctor')
      .description(
        'check addresses, disks, clocks, limits, the quorum and the replicas; exits with code 1 if there is a problem',
      ),
  ).action(doctor);
}

async function doctor(flags: ClientFlags): Promise<void> {
  const servers = serversOf(flags);
  const { result: findings } = await queryServers(flags, (admin) => admin.diagnose({ servers }));
  if (findings.some(({ level }) => level === 'problem')) process.exitCode = 1;
  if (flags.json === true) printJson(findings);
  else report(findings);
}

function report(findings: readonly Finding[]): void {
  const rows = findings.map(({ level, check, node, found }) => [marks[level], check, node ?? '-', found]);
  printTable(['', 'check', 'node', 'found'], rows);
  const open = findings.filter(({ remedy }) => remedy !== undefined);
  if (open.length > 0) printLines('');
  for (const { check, node, remedy } of open)
    printLines(`${check}${node === undefined ? '' : ` of node ${node}`}: ${remedy ?? ''}`);
  const problems = findings.filter(({ level }) => level === 'problem').length;
  const summary = `${counted(problems, 'problem')}, ${counted(open.length - problems, 'warning')}`;
  printLines('', summary);
}

const marks = { ok: 'ok', warning: 'WARNING', problem: 'PROBLEM' } as const;
