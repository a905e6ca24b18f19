/** Python with libraries from PyPI, in virtual environments under `.cache/`. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { hasProgram, root, runToEnd } from './processes.ts';

/** lz4 and PyIceberg have no build for a newer Python. */
const version = readFileSync(`${root}.python-version`, 'utf8').trim();

/** The path of a Python, or the reason why it is missing. */
type Python = { readonly found: string } | { readonly missing: string };

/** Installs the libraries into `.cache/NAME` at the first use, and after a change of the list or of Python's version. */
export async function pythonWith(name: string, libraries: readonly string[]): Promise<Python> {
  const folder = `${root}.cache/${name}`;
  const found = `${folder}/bin/python`;
  const stamp = `${folder}/installed.txt`;
  const wanted = [version, ...libraries].join('\n');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return { found };
  const interpreter = await findInterpreter();
  if ('missing' in interpreter) return interpreter;
  for (const command of [
    [interpreter.found, '-m', 'venv', '--clear', folder],
    [found, '-m', 'pip', 'install', '-q', '--no-compile', ...libraries],
  ]) {
    const { code, stderr } = await runToEnd(command);
    if (code !== 0) return { missing: `${libraries.join(', ')} could not be installed: ${stderr.trim().slice(-500)}` };
  }
  writeFileSync(stamp, wanted);
  return { found };
}

/** That of the machine if it can create an environment, or else that of conda-forge. */
async function findInterpreter(): Promise<Python> {
  const name = `python${version}`;
  if ((await runToEnd([name, '-c', 'import ensurepip'])).code === 0) return { found: name };
  const folder = `${root}.cache/${name}`;
  const found = `${folder}/bin/python`;
  if (!existsSync(found) && hasProgram('micromamba'))
    await runToEnd(['micromamba', 'create', '-y', '-p', folder, '-c', 'conda-forge', `python=${version}`]);
  return existsSync(found) ? { found } : { missing: `Python ${version} could not be installed with micromamba` };
}
