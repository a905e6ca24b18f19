/**
 * Loaded into a process with `--import`: measures the delay of its event loop, and writes it once a second to the file
 * that OTTLA_LOOP_WATCH names. SIGUSR2 resets the measurement, so that the start of the process does not count.
 *
 * On a busy machine, the event loop is also delayed because its process waits for a processor. So there are two values:
 * the delay of a turn (`late`), and the part of it in which the thread was computing (`own`), which depends only on the
 * process. Run without a program, it measures an idle process: the noise of the machine.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createHistogram } from 'node:perf_hooks';

const everyMs = 5;
const file = process.env.OTTLA_LOOP_WATCH ?? '';
const late = createHistogram();
const own = createHistogram();
let atMs = performance.now();
let usedMs = cpuMs();
const isOnlyVoter = process.argv[1] === import.meta.filename;
for (const timer of [setInterval(check, everyMs), setInterval(notify, 1000)]) if (!isOnlyVoter) timer.unref();
process.on('SIGUSR2', () => {
  late.reset();
  own.reset();
});

function check() {
  const nowMs = performance.now();
  const nowUsedMs = cpuMs();
  const lateMs = Math.max(0, nowMs - atMs - everyMs);
  // Histograms start at 1.
  late.record(1 + Math.round(lateMs * 1000));
  own.record(1 + Math.round(Math.min(lateMs, nowUsedMs - usedMs) * 1000));
  atMs = nowMs;
  usedMs = nowUsedMs;
}

/** The processor time of the event loop's thread, or that of the whole process if the system does not report it. */
function cpuMs() {
  try {
    return Number(readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'utf8').split(' ', 1)[0]) / 1e6;
  } catch {
    // Not on Linux.
  }
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function figuresOf(histogram) {
  const at = (percentile) => (histogram.percentile(percentile) - 1) / 1000;
  return { p99: at(99), p999: at(99.9), max: (histogram.max - 1) / 1000 };
}

function notify() {
  if (late.count === 0) return;
  try {
    writeFileSync(`${file}.new`, JSON.stringify({ late: figuresOf(late), own: figuresOf(own) }));
    renameSync(`${file}.new`, file);
  } catch {
    // The directory is deleted at the end of the run.
  }
}
