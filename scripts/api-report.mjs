/**
 * `npm run api`: writes the API report with API Extractor, from the declarations that users install. With `--check`, it writes nothing, and
 * fails with the difference if the committed report is not current.
 *
 * The tool reads one module. So it gets a module with a namespace for each import, and a type that several imports share appears once.
 */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Extractor, ExtractorConfig } from '@microsoft/api-extractor';
import { root, run } from './run.mjs';

/**
 * The report has only the names of these types, by package. Their members lead to most of the clients' internals, so
 * nearly every commit would change it.
 */
const opaqueTypes = {
  // The parameters of constructors that only the SDKs call.
  admin: ['AdminContext'],
  coordination: ['ContestParts', 'Hold'],
  queue: ['WorkerParts'],
  'client-core': ['CallGuard', 'SharedResources'],
};

const isCheck = process.argv.includes('--check');
const manifestPath = join(root, 'package.json');
const workFolder = join(root, '.cache/api');
copyDeclarations();
const config = configOf(writeEntry());

const { succeeded, apiReportChanged } = Extractor.invoke(config, {
  localBuild: !isCheck,
  messageCallback: (message) => {
    // These would advise to copy the report by hand, or tell the version of the compiler.
    message.handled = /^console-(api-report|preamble)/.test(message.messageId);
  },
});

if (isCheck && apiReportChanged) {
  await run('git', ['--no-pager', 'diff', '--no-index', config.reportFilePath, config.reportTempFilePath]);
  console.error(
    'The public API differs from api/ottla.api.md. If you intend that, and the samples of the last release still compile, run `npm run api` and commit the report.',
  );
}
process.exitCode = succeeded ? 0 : 1;

/** In the copy, an opaque type is an empty interface, and its members belong to a type that nothing uses. */
function copyDeclarations() {
  const copy = join(workFolder, 'dist/types');
  rmSync(workFolder, { recursive: true, force: true });
  cpSync(join(root, 'dist/types'), copy, { recursive: true });
  for (const [folder, names] of Object.entries(opaqueTypes)) {
    const pattern = new RegExp(`^(export )?(interface|declare class) (${names.join('|')})\\b`, 'gm');
    const files = readdirSync(join(copy, folder), { recursive: true }).filter((name) => name.endsWith('.d.ts'));
    for (const path of files.map((name) => join(copy, folder, name)))
      writeFileSync(path, readFileSync(path, 'utf8').replace(pattern, '$1interface $3 {}\n$2 Unused$3'));
  }
}

/** Returns the path of the module. `ottla/queue` becomes its namespace `ottla_queue`. */
function writeEntry() {
  const { exports } = JSON.parse(readFileSync(manifestPath, 'utf8'));
  const lines = Object.entries(exports)
    .filter(([, { types }]) => types !== undefined)
    .map(([entry, { types }]) => {
      const name = entry.replace('.', 'ottla').replace('/', '_');
      return `import * as ${name} from '${types.replace(/\.d\.ts$/, '.js')}';\nexport { ${name} };\n`;
    });
  const path = join(workFolder, 'entry.d.ts');
  writeFileSync(path, lines.join(''));
  return path;
}

function configOf(entry) {
  const compilerOptions = { module: 'nodenext', lib: ['esnext'], types: ['node'], strict: true, skipLibCheck: true };
  return ExtractorConfig.prepare({
    packageJsonFullPath: manifestPath,
    configObject: {
      projectFolder: root,
      mainEntryPointFilePath: entry,
      newlineKind: 'lf',
      compiler: { skipLibCheck: true, overrideTsconfig: { compilerOptions, files: [entry] } },
      apiReport: {
        enabled: true,
        reportFileName: 'ottla',
        reportFolder: join(root, 'api'),
        reportTempFolder: workFolder,
        // A program also depends on the types that it reaches through an export, but cannot import.
        includeForgottenExports: true,
      },
    },
  });
}
