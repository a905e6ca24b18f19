/** The CPU time and the resident memory of a process, from /proc. Zero if there is no /proc. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';

/** Clock ticks per second in /proc; 100 on every Linux that Node runs on. */
const ticksPerSecond = 100;
const afterName = 2;
const userTicks = 11;
const systemTicks = 12;

/** The CPU time of all threads of a process in seconds, in user mode and in the kernel. */
export const cpuSecondsOf = (pid: number): number => secondsOf(`/proc/${pid}`);

/** The same for the first thread, which runs the event loop of Node. */
export const eventLoopSecondsOf = (pid: number): number => secondsOf(`/proc/${pid}/task/${pid}`);

/** The same for the threads in which a JVM compiles. Linux cuts their names to `C1 CompilerThre`. */
export function compilerSecondsOf(pid: number): number {
  const tasks = `/proc/${pid}/task`;
  return (existsSync(tasks) ? readdirSync(tasks) : [])
    .filter((id) => /^C\d Compiler/.test(readOrNothing(`${tasks}/${id}/comm`)))
    .reduce((sum, id) => sum + secondsOf(`${tasks}/${id}`), 0);
}

/** The CPU time of its present threads, to the nanosecond. An idle process uses only a few clock ticks in a minute. */
export function preciseCpuSecondsOf(pid: number): number {
  const tasks = `/proc/${pid}/task`;
  const nanosOf = (id: string): number => Number(readOrNothing(`${tasks}/${id}/schedstat`).split(' ')[0]);
  return (existsSync(tasks) ? readdirSync(tasks) : []).reduce((sum, id) => sum + nanosOf(id), 0) / 1e9;
}

/** How often the present threads of a process have slept and were woken. Unlike CPU time, it hardly depends on the machine. */
export function wakeUpsOf(pid: number): number {
  const tasks = `/proc/${pid}/task`;
  const countOf = (id: string): number =>
    Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(readOrNothing(`${tasks}/${id}/status`))?.[1] ?? 0);
  return (existsSync(tasks) ? readdirSync(tasks) : []).reduce((sum, id) => sum + countOf(id), 0);
}

function secondsOf(folder: string): number {
  const text = readOrNothing(`${folder}/stat`);
  const fields = text.slice(text.lastIndexOf(')') + afterName).split(' ');
  return (Number(fields[userTicks] ?? 0) + Number(fields[systemTicks] ?? 0)) / ticksPerSecond;
}

/** The current resident memory in bytes. */
export const residentBytesOf = (pid: number): number => statusBytes(pid, 'VmRSS');

/** The peak of the resident memory in bytes since the start, or since `forgetPeak`. */
export const peakBytesOf = (pid: number): number => statusBytes(pid, 'VmHWM');

/** Resets the peak to the current value. */
export function forgetPeak(pid: number): void {
  try {
    writeFileSync(`/proc/${pid}/clear_refs`, '5');
  } catch {
    // Not permitted here: the peak is then that of the whole process.
  }
}

/** The processes that this one has started. */
export function childrenOf(pid: number): number[] {
  const all = readdirSync('/proc').map(Number).filter(Number.isInteger);
  return all.filter((other) => readOrNothing(`/proc/${other}/status`).includes(`\nPPid:\t${pid}\n`));
}

function statusBytes(pid: number, name: string): number {
  const line = new RegExp(`${name}:\\s+(\\d+) kB`).exec(readOrNothing(`/proc/${pid}/status`));
  return Number(line?.[1] ?? 0) * 1024;
}

export function readOrNothing(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
