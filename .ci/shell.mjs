/** Runs the commands of CI with their output in a log, and ends the processes that they leave behind. */
import { spawn } from 'node:child_process';
import { appendFileSync, closeSync, openSync } from 'node:fs';
import { root } from '../scripts/run.mjs';

/** Only a command that hangs takes that long, also beside two other parts on two cores. */
const commandMinutesMax = 60;
/** A command with a low priority may wait for the processors until the others have ended. */
const backgroundMinutesMax = 180;
const stopMsMax = 5_000;

/** Each command leads a process group. */
const running = new Set();

/** Runs a line of bash. Returns whether it succeeded, and the processor time of its processes. Containers are not counted. */
export async function shell(line, log, env = {}, minutesMax = commandMinutesMax) {
  const output = openSync(log, 'a');
  const script = `(set -eo pipefail; ${line}) 3>&-; code=$?; times >&3; exit $code`;
  const child = spawn('bash', ['-c', script], {
    ...{ cwd: root, env: { ...process.env, ...env }, detached: true },
    stdio: ['ignore', output, output, 'pipe'],
  });
  closeSync(output);
  running.add(child);
  let times = '';
  child.stdio[3].on('data', (chunk) => (times += chunk));
  const timer = setTimeout(() => {
    appendFileSync(log, `FAIL it was ended after ${minutesMax} minutes: ${line}\n`);
    void stop(child);
  }, minutesMax * 60_000);
  const code = await new Promise((resolve) => child.on('close', resolve));
  clearTimeout(timer);
  await stop(child);
  running.delete(child);
  const spent = [...times.matchAll(/(\d+)m(\d+)/g)].map(([, minutes, seconds]) => minutes * 60 + Number(seconds));
  return { passed: code === 0, processorSeconds: spent.reduce((sum, seconds) => sum + seconds, 0) };
}

/** Like `shell`, with a low priority. Linux shares the processors between sessions first, so `nice` alone may have no effect. */
export function inBackground(line, log, env) {
  const lowered = '{ echo 10 >/proc/self/autogroup; } 2>/dev/null || true; renice -n 10 -p $BASHPID >/dev/null';
  return shell(`${lowered}; ${line}`, log, env, backgroundMinutesMax);
}

export function stopAll() {
  return Promise.all([...running].map(stop));
}

/** Suites remove their containers and mounts at SIGTERM. */
async function stop({ pid }) {
  const end = performance.now() + stopMsMax;
  for (let name = 'SIGTERM'; signal(pid, name) && name !== 'SIGKILL'; name = performance.now() < end ? 0 : 'SIGKILL')
    await new Promise((resolve) => setTimeout(resolve, 100));
}

/** Returns whether the group has a process. */
function signal(group, name) {
  try {
    return process.kill(-group, name);
  } catch {
    return false;
  }
}
