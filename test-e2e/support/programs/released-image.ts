/** An image of a release: its program and its entry point, on the npm packages of the present image and those that only the release needs. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runToEnd } from '../processes.ts';
import { findVersion, releases } from './earlier-version.ts';

/** Builds the image `name`, by default of the last release. Returns the folder with the program and the SDKs of that release. */
export async function buildReleasedImage(
  present: string,
  name: string,
  commit: string = releases.at(-1)!.commit,
): Promise<string> {
  const program = await findVersion(commit);
  if ('missing' in program) throw new Error(program.missing);
  const folder = join(program.found, '../../../../..');
  const input = `FROM ${present}
    COPY dist /opt/ottla/dist/
    ${existsSync(join(folder, 'node_modules')) ? 'COPY node_modules /opt/ottla/dist/node_modules/' : ''}
    ENTRYPOINT ["node", "/opt/ottla/packages/programs/cli/bin/ottla.js"]
    CMD ["start"]`;
  const { code, stderr } = await runToEnd(['docker', 'build', '--tag', name, '--file=-', folder], { input });
  if (code !== 0) throw new Error(`the image of the last release could not be built: ${stderr}`);
  return join(folder, 'dist');
}
