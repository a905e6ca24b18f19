/** Chooses parts of CI, runs some of them side by side, and remembers those that passed. */
import { execSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs, stripVTControlCharacters } from 'node:util';
import { root } from '../scripts/run.mjs';
import { endEngine, provide, systemInstallation } from './needs.mjs';
import { capacity, fullParts, shortParts, usesOf } from './parts.mjs';
import { inBackground, shell, stopAll } from './shell.mjs';

const usage = `Usage: .ci/run [--full] [--only PART…] [--resume] [--no-install] [--install-tier] [--list] [--names]

Without options, runs the short tier. A part fails if it skips anything.

  --full        run the full tier, with all cases of all suites
  --only PART…  run only these parts, of either tier
  --resume      leave out the parts that have passed for this version, at any commit; the report lists the commit of each
  --no-install  install no packages of the system
  --list        print the chosen parts and their commands, and run nothing
  --names       print only their names, as JSON, for the matrix of a workflow
  --install-tier
                install the system packages of the whole tier, so that a part finds what it finds in a whole run`;

const problemLinesMax = 40;

const { options, chosen } = readOptions();
if (options.names) {
  console.log(JSON.stringify(chosen.map(({ name }) => name)));
  process.exit(0);
}
if (options.list) {
  const width = Math.max(...chosen.map(({ name }) => name.length));
  const tierOf = (name) => (shortParts.some((part) => part.name === name) ? 'short' : 'full ');
  for (const { name, command } of chosen) console.log(`${name.padEnd(width)}  ${tierOf(name)}  ${command}`);
  process.exit(0);
}

const source = sourceId();
const folder = join(root, '.cache', 'ci', source);
// A pass outlasts later commits, so that a fix need not repeat every part. It does not count for the next release.
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const passesFolder = join(root, '.cache', 'ci', `passed-${version}`);
const logOf = (name) => join(folder, `${name}.log`);
const markOf = (name) => join(passesFolder, `${name}.json`);
const startedMs = performance.now();
const results = new Map();
let isInterrupted = false;

mkdirSync(folder, { recursive: true });
mkdirSync(passesFolder, { recursive: true });
process.env.OTTLA_E2E_STRICT = '1';
// Suites start thousands of nodes and commands.
if (options.full) process.env.NODE_COMPILE_CACHE ??= join(root, '.cache', 'compile-cache');
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => {
    isInterrupted = true;
    void stopAll();
  });
process.on('exit', endEngine);

for (const { name, command } of chosen) {
  if (!options.resume || !existsSync(markOf(name))) continue;
  const pass = JSON.parse(readFileSync(markOf(name), 'utf8'));
  // A part that has gained a suite since its pass has another command.
  if (pass.command === command) results.set(name, { ...pass, isEarlier: true });
}
const open = chosen.filter(({ name }) => !results.has(name));
const installedFor = options['install-tier'] ? [...open, ...(options.full ? fullParts : shortParts)] : open;
const system = options['no-install'] ? 'true' : systemInstallation(installedFor.flatMap(({ needs }) => needs));
const installation = { name: 'installation', command: `${system}; node scripts/prepare.mjs`, needs: [] };
if (open.length > 0 && (await runPart(installation))) await runSideBySide(open);
process.exitCode = report() ? 0 : 1;

function readOptions() {
  const names = ['full', 'only', 'resume', 'no-install', 'install-tier', 'list', 'names', 'help'];
  try {
    const flags = Object.fromEntries(names.map((name) => [name, { type: 'boolean' }]));
    const { values, positionals } = parseArgs({ options: flags, allowPositionals: true });
    if (values.help) {
      console.log(usage);
      process.exit(0);
    }
    if (Boolean(values.only) !== positionals.length > 0) throw new Error('Give the names of parts after --only.');
    const tier = values.full ? fullParts : shortParts;
    const all = [...new Map([...fullParts, ...shortParts].map((part) => [part.name, part])).values()];
    const unknown = positionals.find((name) => all.every((part) => part.name !== name));
    if (unknown !== undefined) throw new Error(`No part is named ${unknown}. See .ci/run --full --list.`);
    return { options: values, chosen: values.only ? all.filter(({ name }) => positionals.includes(name)) : tier };
  } catch (error) {
    console.error(`${error.message}\n\n${usage}`);
    process.exit(2);
  }
}

/** The commit, and a hash of the changed and new files if there are any. */
function sourceId() {
  const git = (line, input) => execSync(line, { cwd: root, input, encoding: 'utf8', maxBuffer: Infinity }).trim();
  const commit = git('git rev-parse --short=12 HEAD');
  const changes = git('git diff --binary HEAD; git ls-files -oz --exclude-standard | xargs -0r git hash-object');
  return changes === '' ? commit : `${commit}-${git('git hash-object --stdin', changes).slice(0, 8)}`;
}

/**
 * A part starts when all that it uses is free, and not before an earlier part that waits for the same. A part that waits for the Docker
 * engine or for its turn to compute lets others pass, because it would keep a slot for suites empty until then.
 */
async function runSideBySide(parts) {
  const waiting = new Set(parts);
  const running = new Map();
  while (running.size > 0 || (waiting.size > 0 && !isInterrupted)) {
    const free = { ...capacity };
    for (const part of [...running.keys(), ...waiting]) {
      const isBehindItsKind = part.uses.engine > free.engine || part.uses.computing > free.computing;
      if (waiting.has(part) && isBehindItsKind && part.uses.suites !== Infinity) continue;
      const uses = Object.entries(usesOf(part, options.full)).map(([name, count]) => [
        name,
        Math.min(count, capacity[name]),
      ]);
      const fits = uses.every(([name, count]) => free[name] >= count);
      for (const [name, count] of uses) free[name] -= count;
      if (!fits || isInterrupted || !waiting.delete(part)) continue;
      const ended = runPart(part).then(() => running.delete(part));
      running.set(part, ended);
    }
    await Promise.race(running.values());
  }
}

async function runPart({ name, command, needs, uses, reportsSkips }) {
  // A part that takes all slots also takes those of the background, and keeps its priority.
  const run = uses?.background === 1 ? inBackground : shell;
  const [log, partStartedMs] = [logOf(name), performance.now()];
  console.log(`[${clock()}] ${name} starts`);
  rmSync(markOf(name), { force: true });
  writeFileSync(log, '');
  const ran = await provide(needs, log)
    .then((env) => (isInterrupted ? { passed: false } : run(command, log, env)))
    .catch((error) => {
      appendFileSync(log, `FAIL ${error.message}\n`);
      return { passed: false };
    });
  const output = readFileSync(log, 'utf8');
  const lines = stripVTControlCharacters(output).split('\n');
  // The suites fail at a skip themselves. Other programs, such as the bench, know no strict mode.
  const skips = reportsSkips ? [] : lines.filter((line) => /^\s*(SKIPPED|NOT JUDGED|skipped:) /.test(line));
  const passed = ran.passed && skips.length === 0 && !isInterrupted;
  // Vitest prints the reason below the name of the case. A hosted CI may show only the end of the run.
  const isFailure = (line = '') => /^\s*(WRONG|FAIL) /.test(line);
  const failures = lines.filter((line, at) => isFailure(line) || (isFailure(lines[at - 1]) && /Error\b/.test(line)));
  const problems = passed ? [] : [...skips, ...failures];
  const seconds = Math.round((performance.now() - partStartedMs) / 1000);
  const result = { ...ran, passed, problems, seconds, command, commit: source };
  results.set(name, result);
  if (passed) writeFileSync(markOf(name), JSON.stringify(result));
  console.log(`\n[${clock()}] ${name} ${passed ? 'passed' : 'FAILED'}\n${output}`);
  return passed;
}

/** Returns whether all chosen parts have passed. */
function report() {
  const names = [installation, ...chosen].map(({ name }) => name).filter((name) => results.has(name));
  console.log(`\n     ${'part'.padEnd(24)} seconds  processor seconds  commit`);
  for (const name of names) {
    const { passed, seconds, processorSeconds = 0, commit, isEarlier } = results.get(name);
    const times = `${String(seconds).padStart(7)}  ${String(processorSeconds).padStart(17)}`;
    console.log(
      `${passed ? 'ok  ' : 'FAIL'} ${name.padEnd(24)} ${times}  ${commit}${isEarlier ? '  (earlier run)' : ''}`,
    );
  }
  for (const name of names.filter((each) => !results.get(each).passed)) {
    console.log(`\n${name} failed; its output is in ${logOf(name)}`);
    for (const line of [...new Set(results.get(name).problems)].slice(0, problemLinesMax))
      console.log(`  ${line.trim().slice(0, 300)}`);
  }
  const notRun = chosen.filter(({ name }) => !results.has(name)).map(({ name }) => name);
  if (notRun.length > 0) console.log(`\nNot run: ${notRun.join(' ')}. Add --resume to continue.`);
  const passed = chosen.filter(({ name }) => results.get(name)?.passed).length;
  console.log(`\nThis run took ${clock()}.\n${passed} passed, ${chosen.length - passed} failed`);
  return passed === chosen.length;
}

function clock() {
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
