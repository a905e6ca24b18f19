/** Java programs of the suites. */
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';

/** For a program that runs briefly on a busy machine: little compilation, and one thread for garbage. */
export const lightJava: readonly string[] = ['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

/** Compiles a file of the repository. Returns the class path with its classes. */
export async function compileJava(file: string, classPath: string): Promise<Found<string>> {
  if (!hasProgram('javac')) return { missing: 'there is no javac on the path' };
  const classes = `${root}.cache/compiled`;
  const light = lightJava.slice(1).map((flag) => `-J${flag}`);
  const flags = ['--release', '25', '-proc:none', '-cp', classPath, '-d', classes];
  const { code, stderr } = await runToEnd(['javac', ...light, ...flags, file]);
  if (code !== 0) throw new Error(`javac failed: ${stderr}`);
  return { found: `${classes}:${classPath}` };
}
