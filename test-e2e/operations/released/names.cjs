// node names.cjs: every export, method, command, flag, setting, topic config, metric and gRPC call in names.txt still exists.
// `--write` adds the current names to that file, for a release.
const { execFileSync } = require('node:child_process');
const { existsSync, readdirSync, readFileSync, writeFileSync } = require('node:fs');
const { basename, join, resolve } = require('node:path');
const { pathToFileURL } = require('node:url');

const project = resolve(__dirname, '../../..');
const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
const files = (folder) =>
  readdirSync(join(project, folder), { recursive: true }).map((file) => join(project, folder, file));
const found = new Set();

async function findExports() {
  for (const [entry, { default: file }] of Object.entries(manifest.exports)) {
    if (!file) continue;
    for (const [name, value] of Object.entries(await import(pathToFileURL(join(project, file))))) {
      found.add(`export ${entry} ${name}`);
      for (
        let type = value?.prototype;
        type && type !== Object.prototype && type !== Error.prototype;
        type = Object.getPrototypeOf(type)
      )
        for (const method of Object.getOwnPropertyNames(type))
          if (method !== 'constructor') found.add(`method ${entry} ${name}.${method}`);
    }
  }
}

/** The program prints the help of the commands that it loads. Their subcommands print theirs in this process, which saves a start for each. */
function findCommands(command, words) {
  const help =
    words.length > 1
      ? command.helpInformation()
      : execFileSync(process.execPath, [join(project, manifest.bin.ottla), ...words, '--help'], { encoding: 'utf8' });
  for (const [, flag] of help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)) found.add(['command', ...words, flag].join(' '));
  const commands = help.split('\nCommands:\n')[1]?.split('\n\n')[0] ?? '';
  for (const [, word] of commands.matchAll(/^ {2}([a-z][\w-]*)/gm)) {
    const subcommand = command.commands.find((one) => one.name() === word);
    if (word !== 'help') findCommands(subcommand, [...words, word]);
  }
}

function findDeclared() {
  for (const file of files('docs/reference')) {
    const kind = /^(settings|topic[-_]configs|metrics)\.md$/i.exec(basename(file))?.[1].toLowerCase().replace('_', '-');
    if (kind)
      for (const [, name] of readFileSync(file, 'utf8').matchAll(/^\| `([\w.]+)`/gm)) found.add(`${kind} ${name}`);
  }
  for (const file of files('proto/ottla/v1').filter((name) => name.endsWith('.proto')))
    for (const [, service, body] of readFileSync(file, 'utf8').matchAll(/^service (\w+) \{(.*?)^\}/gms))
      for (const [, call] of body.matchAll(/^\s*rpc (\w+)/gm)) found.add(`grpc ${service}.${call}`);
}

findExports().then(async () => {
  const { createProgram } = await import('../../../packages/programs/cli/dist/program.js');
  findCommands(await createProgram(), []);
  findDeclared();
  const list = join(__dirname, 'names.txt');
  const released = existsSync(list) ? readFileSync(list, 'utf8').trim().split('\n') : [];
  if (process.argv[2] === '--write')
    return writeFileSync(list, `${[...new Set([...released, ...found])].sort().join('\n')}\n`);
  const missing = released.filter((name) => !found.has(name));
  for (const name of missing) console.log(`missing: ${name}`);
  console.log(`${released.length - missing.length} of ${released.length} released names exist`);
  process.exitCode = missing.length > 0 || released.length === 0 ? 1 : 0;
});
