/** `ottla schema register, list, get, diff, check, delete, compatibility, import, types`. */
import { counted } from '@ottla/base';
import { compatibilityLevels, diffSchemas } from '@ottla/schema-formats';
import {
  type CompatibilityLevel,
  importSchemas,
  type RegistryConfig,
  RegistryError,
  SchemaRegistry,
  type SubjectVersion,
} from '@ottla/schemas';
import { type Command, Option } from 'commander';
import { pathOption } from '../input/home-path.ts';
import { word } from '../input/typed-values.ts';
import { notice, noticeInterruption, printJson, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { print, printList, printOutcome, repeated } from './client-options.ts';
import { type RegistryFlags, registryCommand, registryOf } from './registry-flags.ts';
import { type SchemaFileFlags, schemaOfFile } from './schema-input.ts';
import { indented, writeTypes } from './schema-text.ts';

type Version = number | 'latest';

interface FileFlags extends RegistryFlags, SchemaFileFlags {
  readonly normalize?: boolean;
}

const types = ['avro', 'json', 'protobuf'] as const;

export function addSchemaCommands(program: Command): void {
  const schema = program.command('schema').description('manage the schemas in the schema registry');
  const command = (usage: string, description: string): Command =>
    registryCommand(schema, usage).description(description);
  const withFile = (one: Command): Command =>
    one
      .addOption(
        new Option('--type <format>', "the schema format (default: detected from the file's name or content)")
          .choices(types)
          .argParser(word(types)),
      )
      .option(
        '--reference <name=subject[:version]>',
        'another schema that the file imports or refers to; may be repeated',
        repeated,
        [],
      );
  withFile(
    command(
      'register <subject> <file>',
      'register a schema as a new version, unless the subject already has it; use - for standard input',
    ),
  )
    .option('--normalize', 'store the schema in normalized form')
    .action(register);
  command('list [subject]', 'list all subjects, or the versions of one subject')
    .option('--deleted', 'include deleted subjects and versions')
    .action(list);
  command('get [subject] [version]', 'print a schema (default: the latest version)')
    .option('--id <id>', 'look up the schema by this id or GUID instead of by subject')
    .action(get);
  withFile(
    command(
      'diff <subject> [old] [new]',
      'compare two versions or files (default: the last two versions); ' +
        'if you give only one, it is compared with the latest version',
    ),
  ).action(diff);
  withFile(
    command(
      'check <subject> <file>',
      'check whether "ottla schema register" would accept the file; exits with code 1 if not',
    ),
  ).action(check);
  command(
    'delete <subject> [version]',
    'delete one version of a subject, or all of them; records that use them can still be decoded',
  )
    .option('--permanent', 'also remove the schema ids; records that use them can no longer be decoded')
    .action(remove);
  command(
    'compatibility <subject> [level]',
    `show or set a subject's compatibility level: ${compatibilityLevels.join(', ')}`,
  )
    .addOption(
      new Option(
        '--policy <policy>',
        'lenient allows adding and removing optional properties in open JSON Schema objects',
      )
        .choices(['strict', 'lenient'])
        .argParser(word(['strict', 'lenient'])),
    )
    .action(compatibility);
  command('import [subject...]', 'copy subjects (default: all) from another registry, with their ids and versions')
    .addOption(
      new Option(
        '--from <url>',
        'the URL of the other registry; to log in, set the environment variable to https://user:password@host',
      )
        .env('OTTLA_IMPORT_URL')
        .makeOptionMandatory(),
    )
    .option(
      '--from-ca-file <file>',
      'the CA certificates to trust for the other registry, in PEM format',
      pathOption('--from-ca-file'),
    )
    .action(importFrom);
  command('types [subject...]', 'print TypeScript types for subjects (default: all); subject:3 selects a version')
    .option('--out <file>', 'write the types to this file instead of standard output', pathOption('--out'))
    .action(writeTypes);
}

async function register(subject: string, file: string, flags: FileFlags): Promise<void> {
  const registry = await registryOf(flags);
  const schema = await schemaOfFile(registry, file, flags);
  const options = { normalize: flags.normalize };
  const before = await registry.versions(subject).catch(ifNoSubject<number[]>([]));
  const { id, guid } = await registry.register(subject, schema, options);
  const { version } = await registry.lookUp(subject, schema, options);
  const created = !before.includes(version);
  const text = created
    ? `registered version ${version} of ${subject} with id ${id}`
    : `${subject} already has this schema: version ${version}, id ${id}`;
  printOutcome(flags, text, { subject, version, id, guid, created });
  if (created && schema.type === 'JSON' && flags.json !== true) noticeUncheckedKeywords(schema.schema);
}

/** A keyword has text as its value. A property with the same name has a schema. */
function noticeUncheckedKeywords(text: string): void {
  if (/"format"\s*:\s*"/.test(text)) notice('values are not checked against "format"; "pattern" is checked');
  if (/"\$dynamicRef"\s*:\s*"/.test(text)) notice('"$dynamicRef" is resolved like "$ref", without its dynamic scope');
}

const ifNoSubject =
  <Result>(result: Result) =>
  (error: unknown): Result => {
    if (error instanceof RegistryError && error.errorCode === 40401) return result;
    throw error;
  };

async function list(subject: string | undefined, flags: RegistryFlags & { readonly deleted?: boolean }): Promise<void> {
  const registry = await registryOf(flags);
  const options = { deleted: flags.deleted };
  const wanted: (readonly [string, Version])[] =
    subject === undefined
      ? (await registry.subjects(options)).toSorted().map((name) => [name, 'latest'])
      : (await registry.versions(subject, options)).map((version) => [subject, version]);
  const rows: Pick<SubjectVersion, 'subject' | 'version' | 'id' | 'guid' | 'type'>[] = [];
  for (const [name, number] of wanted) {
    // A subject may be deleted meanwhile.
    const found = await registry.version(name, number, options).catch(ifNoSubject(undefined));
    if (found !== undefined)
      rows.push({ subject: name, version: found.version, id: found.id, guid: found.guid, type: found.type });
  }
  print(flags, rows, {
    subject: (row) => row.subject,
    version: (row) => row.version,
    id: (row) => row.id,
    type: (row) => row.type,
  });
}

async function get(
  subject: string | undefined,
  version: string | undefined,
  flags: RegistryFlags & { readonly id?: string },
): Promise<void> {
  const { id } = flags;
  if ((subject === undefined) === (id === undefined)) throw new UsageError('give either a subject or --id');
  const registry = await registryOf(flags);
  const found = await (id === undefined
    ? registry.version(subject ?? '', versionFrom(version ?? 'latest'))
    : registry.schema(/^\d+$/.test(id) ? Number(id) : id));
  if (flags.json === true) printJson(found);
  else printLines(...(found.type === 'PROTOBUF' ? found.schema : indented(found.schema)).trimEnd().split('\n'));
}

const isVersion = (text: string): boolean => /^(latest|v?[1-9]\d*)$/i.test(text);

function versionFrom(text: string): Version {
  if (!isVersion(text)) throw new UsageError(`"${text}" is no version; give a number from 1 on, or latest`);
  return /\d/.test(text) ? Number(text.replace(/^v/i, '')) : 'latest';
}

async function diff(
  subject: string,
  first: string | undefined,
  second: string | undefined,
  flags: FileFlags,
): Promise<void> {
  const registry = await registryOf(flags);
  const lastTwo = async (): Promise<string[]> => {
    const versions = await registry.versions(subject);
    if (versions.length < 2) throw new UsageError(`${subject} has only one version; name a file to compare it with`);
    return versions.slice(-2).map(String);
  };
  const [old = '', next = ''] =
    first === undefined
      ? await lastTwo()
      : second !== undefined
        ? [first, second]
        : isVersion(first)
          ? [first, 'latest']
          : ['latest', first];
  const parse = async (name: string) =>
    isVersion(name)
      ? registry.parse(await registry.version(subject, versionFrom(name)))
      : (await schemaOfFile(registry, name, flags)).parsed;
  const differences = diffSchemas(await parse(old), await parse(next));
  printList(flags, differences, 'no differences', {
    change: (one) => one.change,
    path: (one) => one.path,
    old: (one) => one.before ?? '-',
    new: (one) => one.after ?? '-',
  });
}

async function check(subject: string, file: string, flags: FileFlags): Promise<void> {
  const registry = await registryOf(flags);
  const schema = await schemaOfFile(registry, file, flags);
  const isNew = (await registry.versions(subject).catch(ifNoSubject([]))).length === 0;
  const problems = isNew ? [] : await registry.check(subject, schema);
  const compatible = problems.length === 0;
  const verdict = isNew
    ? `is valid; ${subject} has no version yet`
    : `is ${compatible ? '' : 'not '}compatible with ${subject}`;
  printOutcome(flags, [`${file} ${verdict}`, ...problems.map((problem) => `  ${problem}`)], {
    subject,
    compatible,
    problems,
  });
  if (!compatible) process.exitCode = 1;
}

async function remove(
  subject: string,
  given: string | undefined,
  flags: RegistryFlags & { readonly permanent?: boolean },
): Promise<void> {
  const registry = await registryOf(flags);
  const chosen = given === undefined ? undefined : versionFrom(given);
  const version = chosen === 'latest' ? (await registry.version(subject)).version : chosen;
  const permanent = flags.permanent === true;
  // The registry removes only what was deleted before.
  let versions = await registry.delete(subject, { version }).catch((error: unknown) => {
    if (permanent && error instanceof RegistryError && error.status === 404) return [];
    throw error;
  });
  if (permanent) versions = await registry.delete(subject, { version, permanent });
  const text = `deleted ${versions.length === 1 ? 'version' : 'versions'} ${versions.join(', ')} of ${subject}${permanent ? ' permanently' : ''}`;
  printOutcome(flags, text, { subject, versions, permanent });
}

async function compatibility(
  subject: string,
  level: string | undefined,
  flags: RegistryFlags & { readonly policy?: string },
): Promise<void> {
  const wanted = level?.toUpperCase().replace('-', '_') as CompatibilityLevel | undefined;
  if (wanted !== undefined && !compatibilityLevels.includes(wanted))
    throw new UsageError(`"${level ?? ''}" is no level; there are ${compatibilityLevels.join(', ')}`);
  const registry = await registryOf(flags);
  const compatibilityPolicy = flags.policy?.toUpperCase() as 'STRICT' | 'LENIENT' | undefined;
  if ((wanted ?? compatibilityPolicy) !== undefined)
    await registry.setConfig(subject, { compatibility: wanted, compatibilityPolicy });
  const [own, global] = [await registry.config(subject), await registry.config()];
  const result = {
    subject,
    compatibility: own.compatibility ?? global.compatibility,
    policy: own.compatibilityPolicy ?? global.compatibilityPolicy ?? 'STRICT',
  };
  printOutcome(flags, `${subject}: ${result.compatibility ?? 'BACKWARD'}, ${result.policy}`, result);
}

function globalConfigsText(
  configs: readonly { readonly subject: string | undefined; readonly config: RegistryConfig }[],
): string {
  if (configs.length === 0) return '';
  const values = new Set(configs.flatMap(({ config }) => Object.entries(config).map((entry) => entry.join('='))));
  const where =
    configs[0]?.subject === undefined ? 'for the whole registry' : `on ${counted(configs.length, 'subject')}`;
  return `, and set ${[...values].join(', ')} ${where}, as in the global config of the source`;
}

async function importFrom(
  subjects: string[],
  flags: RegistryFlags & { readonly from: string; readonly fromCaFile?: string },
): Promise<void> {
  // The other registry gets nothing of this cluster's login.
  const source = new SchemaRegistry({
    url: flags.from,
    tls: flags.fromCaFile === undefined ? undefined : { caFile: flags.fromCaFile },
  });
  const target = await registryOf(flags);
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  process.once('SIGINT', stop);
  const configs: { readonly subject: string | undefined; readonly config: RegistryConfig }[] = [];
  try {
    const imported = await importSchemas(source, target, {
      subjects: subjects.length > 0 ? subjects : undefined,
      signal: stopping.signal,
      onGlobalConfig: (config, subject) => configs.push({ subject, config }),
    });
    const names = new Set(imported.map(({ subject }) => subject));
    const text = `imported ${counted(imported.length, 'version')} of ${counted(names.size, 'subject')}`;
    printOutcome(flags, text + globalConfigsText(configs), { imported, globalConfigs: configs });
  } catch (error) {
    if (!stopping.signal.aborted) throw error;
    noticeInterruption('repeat the command to import the rest');
    process.exitCode = 130;
  } finally {
    process.off('SIGINT', stop);
  }
}
