/** The stack traces of jobs. */
import { counted } from './format.ts';

/** Ottla as an installed package or in its repository, and Node.js. */
const libraryPath =
  /node_modules[\\/]@?ottla[\\/]|packages[\\/]sdk[\\/]queue[\\/](dist|src)[\\/]|[ (]node:[a-z]|\((<anonymous>|index \d+)\)$/;

const isLibraryFrame = (line: string): boolean => line.startsWith('    at ') && libraryPath.test(line);

/** Replaces each run of frames in Ottla and Node.js with one line, so that the frames of the application stand out. */
export function foldedStack(stack: string): string {
  const lines: string[] = [];
  let run = 0;
  for (const line of stack.split('\n')) {
    run = isLibraryFrame(line) ? run + 1 : 0;
    if (run > 1) lines.pop();
    lines.push(run === 0 ? line : `    … ${counted(run, 'frame')} of Ottla and Node.js`);
  }
  return lines.join('\n');
}
