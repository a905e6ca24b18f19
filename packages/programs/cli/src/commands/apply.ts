/** `ottla apply` and `ottla export`: the objects of a cluster as a file. */
import { existsSync } from 'node:fs';
import {
  ApplyError,
  type ApplyResult,
  applyFile,
  type ChangeDescription,
  exportCluster,
  readClusterFile,
  type Section,
  sections,
  yamlOf,
} from '@ottla/apply';
import { counted } from '@ottla/base';
import { type Command, InvalidArgumentError } from 'commander';
import { replaceFile } from '../files/replace-file.ts';
import { homePath } from '../input/home-path.ts';
import { exitAtInterrupt, notice, noticeJson, printJson, printLines } from '../output/print.ts';
import { plainMessage } from '../output/report-error.ts';
import { writeOut } from '../output/standard-streams.ts';
import { UsageError } from '../usage-error.ts';
import { printOutcome, withAdmin } from './client-options.ts';
import { type RegistryFlags, registryCommand, registryOf } from './registry-flags.ts';

interface ApplyFlags extends RegistryFlags {
  readonly plan?: boolean;
  readonly check?: boolean;
  readonly prune?: readonly string[];
  readonly deleteTopics?: boolean;
}

interface ExportFlags extends RegistryFlags {
  readonly prefix?: readonly string[];
  readonly only?: readonly Section[];
  readonly force?: boolean;
}

export function addApplyCommand(program: Command): void {
  registryCommand(program, 'apply <file>')
    .description(
      'create and update topics, queues, ACLs and more to match a YAML or JSON file; use - for standard input',
    )
    .option('--plan', 'show the changes without making them')
    .option('--check', 'like --plan, but exit with code 3 if there are changes')
    .option(
      '--prune <prefix>',
      "delete the ACLs, quotas and schedules under this prefix that are not in the file; '*' matches all; " +
        'may be repeated',
      prefixesFrom,
    )
    .option('--delete-topics', 'let --prune delete topics too, with all their records')
    .action(apply);
}

export function addExportCommand(program: Command): void {
  registryCommand(program, 'export [file]')
    .description(
      'export the cluster\'s topics, queues, ACLs and more to a file for "ottla apply" (default: standard output)',
    )
    .option(
      '--prefix <prefix>',
      'export only objects whose names start with this prefix; may be repeated',
      prefixesFrom,
    )
    .option('--only <sections>', `comma-separated sections to export: ${sections.join(', ')}`, sectionsFrom)
    .option('--force', 'replace the file if it exists')
    .action(exportTo);
}

/** An unset variable of a script must not select everything, nor take the next flag for the prefix. */
function prefixesFrom(text: string, before: readonly string[] = []): readonly string[] {
  if (text === '*' || /^(?!--)[^*,]+$/.test(text)) return [...before, text];
  throw new InvalidArgumentError("write one beginning of names, such as shop. without a star, or '*' alone for all");
}

function sectionsFrom(text: string, before: readonly Section[] = []): readonly Section[] {
  const named = text.split(',').map((name) => sections.find((section) => section === name.trim()));
  if (named.every((section) => section !== undefined)) return [...before, ...named];
  throw new InvalidArgumentError(`the sections are ${sections.join(', ')}`);
}

async function apply(path: string, flags: ApplyFlags): Promise<void> {
  const { prune, deleteTopics, json = false } = flags;
  if (deleteTopics === true && prune === undefined)
    throw new UsageError('--delete-topics needs a scope; add --prune PREFIX');
  const planOnly = flags.plan === true || flags.check === true;
  const made: ChangeDescription[] = [];
  const onChange = (change: ChangeDescription): void => {
    made.push(change);
    if (!json) printChange(change);
  };
  const announced = new Set<string>();
  const onConsequence = (note: string): void => {
    announced.add(note);
    if (!json) printLines(`note: ${note}`);
  };
  const stopListening = exitAtInterrupt(() =>
    planOnly
      ? 'nothing was changed'
      : `at least ${counted(made.length, 'change')} made; apply the file again for the rest`,
  );
  try {
    const file = await readClusterFile(homePath('the file', path));
    const result = await withAdmin(flags, (admin) =>
      applyFile({ admin, registry: () => registryOf(flags) }, file, {
        planOnly,
        prune,
        deleteTopics,
        onChange,
        onConsequence,
      }),
    );
    if (json) printJson({ applied: !planOnly, ...result });
    else printResult({ ...result, notes: result.notes.filter((note) => !announced.has(note)) }, planOnly);
    if (flags.check === true && result.changes.length > 0) process.exitCode = 3;
  } catch (error) {
    if (!(error instanceof ApplyError)) throw error;
    const { code, message, problems } = error;
    const [first = '', ...more] = error.lines.map(plainMessage);
    if (json) noticeJson({ error: { code, message, problems }, changes: made });
    else notice(first, ...more);
    process.exitCode = code === 'invalidFile' ? 2 : 1;
  } finally {
    stopListening();
  }
}

function printResult({ changes, notes }: ApplyResult, planOnly: boolean): void {
  if (planOnly) for (const change of changes) printChange(change);
  for (const note of notes) printLines(`note: ${note}`);
  if (changes.length === 0) printLines('nothing to change');
  else printLines(`${counted(changes.length, 'change')} ${planOnly ? 'planned, none made' : 'made'}`);
}

function printChange({ action, kind, name, fields }: ChangeDescription): void {
  const shown = (value: string | null): string => (value === '' ? '""' : (value ?? '(not set)'));
  printLines(
    `${action} ${kind} ${name}`,
    ...fields.map(
      (field) => `  ${field.name}: ${action === 'create' ? '' : `${shown(field.from)} -> `}${shown(field.to)}`,
    ),
  );
}

async function exportTo(path: string | undefined, flags: ExportFlags): Promise<void> {
  const content = await withAdmin(flags, (admin) =>
    exportCluster({ admin, registry: () => registryOf(flags) }, { prefixes: flags.prefix, sections: flags.only }),
  );
  if (Object.keys(content).length === 0) notice('no object matches, so the export is empty');
  if (path === undefined || path === '-') {
    if (flags.json === true) printJson(content);
    else await writeOut(yamlOf(content));
    return;
  }
  const text = /\.json$/i.test(path) ? `${JSON.stringify(content, undefined, 2)}\n` : yamlOf(content);
  const file = homePath('the file', path);
  // It may be the file that the user has written for `apply`, with comments and objects that this cluster lacks.
  if (flags.force !== true && existsSync(file))
    throw new UsageError(`${path} exists already; name another file, or add --force to replace it`);
  await replaceFile(file, (append) => append(Buffer.from(text)));
  printOutcome(flags, `wrote ${path}`, { file: path });
}
