/** `ottla doctor`. */
import type { Finding } from '@ottla/admin';
import type { Command } from 'commander';
import { table } from '../output/table.ts';
import { type ClientFlags, clientCommand, counted } from './client-options.ts';
import { queryServers, serversOf } from './query-servers.ts';

/** Adds the command. */
export function addDoctorCommand(program: Command): void {
  clientCommand(
    program
      .command('doctor')
      .description(
        'check addresses, disks, clocks, limits, the quorum and the replicas; exit code 1 if there is a problem',
      ),
  ).action(doctor);
}

async function doctor(flags: ClientFlags): Promise<void> {
  const servers = serversOf(flags);
  const { result: findings } = await queryServers(flags, (admin) => admin.diagnose({ servers }));
  if (findings.some(({ level }) => level === 'problem')) process.exitCode = 1;
  if (flags.json === true) process.stdout.write(`${JSON.stringify(findings)}\n`);
  else report(findings);
}

function report(findings: readonly Finding[]): void {
  const rows = findings.map(({ level, check, node, found }) => [marks[level], check, node ?? '-', found]);
  process.stdout.write(table(['', 'check', 'node', 'found'], rows));
  const open = findings.filter(({ remedy }) => remedy !== undefined);
  for (const { check, node, remedy } of open)
    process.stdout.write(`\n${check}${node === undefined ? '' : ` of node ${node}`}: ${remedy ?? ''}`);
  const problems = findings.filter(({ level }) => level === 'problem').length;
  const summary = `${counted(problems, 'problem')}, ${counted(open.length - problems, 'warning')}`;
  process.stdout.write(`${open.length > 0 ? '\n' : ''}\n${summary}\n`);
}

const marks = { ok: 'ok', warning: 'WARNING', problem: 'PROBLEM' } as const;
