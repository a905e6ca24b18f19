/** Writes the API reference to `docs/api`, from the declarations that users install. */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Application, Converter } from 'typedoc';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path) => readFileSync(join(root, path), 'utf8');
const out = join(root, 'docs/api');

/**
 * The file of each import. `ottla` has all of `ottla/client`. It comes last, because a name gets its page under the first import that
 * has it, and `Queue` belongs under `ottla/queue`.
 */
const imports = Object.entries(JSON.parse(read('package.json')).exports)
  .filter(([entry, { types }]) => types !== undefined && entry !== './client')
  .map(([entry, { types }]) => ({ name: entry.replace('.', 'ottla'), file: join(root, types) }))
  .sort((left, right) => Number(left.name === 'ottla') - Number(right.name === 'ottla'));

const application = await Application.bootstrapWithPlugins({
  plugin: ['typedoc-plugin-markdown'],
  name: 'API',
  entryPoints: imports.map(({ file }) => file.replaceAll('\\', '/')),
  tsconfig: fileURLToPath(new URL('tsconfig.api.json', import.meta.url)),
  out,
  navigationJson: join(out, 'navigation.json'),
  readme: 'none',
  logLevel: 'Warn',
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  excludeProtected: true,
  validation: { notExported: false },
  groupOrder: ['Functions', 'Classes', 'Methods', '*'],
  hidePageHeader: true,
  hideBreadcrumbs: true,
  sanitizeComments: true,
  expandParameters: true,
  expandObjects: true,
  parametersFormat: 'table',
  typeDeclarationFormat: 'table',
  indexFormat: 'table',
  pageTitleTemplates: { member: '{name}' },
});

application.converter.on(Converter.EVENT_RESOLVE_BEGIN, (context) => {
  const { project } = context;
  for (const module of project.children) {
    const { fileName } = context.getSymbolFromReflection(module).declarations[0];
    const entry = imports.find(({ file }) => relative(file, fileName) === '');
    module.name = entry.name;
  }
});

const project = await application.convert();
if (project !== undefined) {
  application.validate(project);
  await application.generateOutputs(project);
}
process.exitCode = application.logger.hasErrors() || application.logger.hasWarnings() ? 1 : 0;
