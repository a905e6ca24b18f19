/**
 * Metrics of the process, with the names that dashboards for Node use. They are read at the scrape. Only the delay of
 * the event loop is measured continuously, from the first scrape on.
 */
import { readdirSync } from 'node:fs';
import { type ELDHistogram, monitorEventLoopDelay, performance } from 'node:perf_hooks';
import type { Gauge, Metrics } from '@ottla/base';
import { eventLoopSampleMs } from '../limits.ts';
import { droppedLogLines } from '../logs/line-writer.ts';

const nanosecondsPerSecond = 1e9;

export class ProcessMetrics {
  readonly #delayMax: Gauge;
  readonly #delayP99: Gauge;
  readonly #busy: Gauge;
  #delays: ELDHistogram | undefined;
  #utilization = performance.eventLoopUtilization();

  constructor(metrics: Metrics) {
    declareProcess(metrics);
    declareMemory(metrics);
    this.#delayMax = metrics.gauge({
      name: 'ottla_event_loop_delay_max_seconds',
      help: 'The longest event loop delay since the last scrape. Measurement starts with the first scrape.',
    });
    this.#delayP99 = metrics.gauge({
      name: 'ottla_event_loop_delay_p99_seconds',
      help: 'The 99th percentile of the event loop delay since the last scrape.',
    });
    this.#busy = metrics.gauge({
      name: 'ottla_event_loop_busy_ratio',
      help: 'Fraction of the time since the last scrape that the event loop was busy, from 0 to 1.',
    });
    metrics.beforeScrape(() => this.#report());
  }

  /** Starts measuring the event loop. */
  start(): void {
    if (this.#delays !== undefined) return;
    this.#delays = monitorEventLoopDelay({ resolution: eventLoopSampleMs });
    this.#delays.enable();
  }

  close(): void {
    this.#delays?.disable();
    this.#delays = undefined;
  }

  #report(): void {
    const delays = this.#delays;
    if (delays !== undefined) {
      this.#delayMax.set(secondsOver(delays.max));
      this.#delayP99.set(secondsOver(delays.percentile(99)));
      delays.reset();
    }
    const now = performance.eventLoopUtilization();
    this.#busy.set(performance.eventLoopUtilization(now, this.#utilization).utilization);
    this.#utilization = now;
  }
}

/** The runtime reports the whole time between two samples. The part above the sampling interval is delay. */
function secondsOver(nanoseconds: number): number {
  return Number.isFinite(nanoseconds) ? Math.max(0, nanoseconds / nanosecondsPerSecond - eventLoopSampleMs / 1000) : 0;
}

function declareProcess(metrics: Metrics): void {
  const startSeconds = Date.now() / 1000 - process.uptime();
  metrics.reading({ name: 'process_start_time_seconds', help: 'When the process started, as Unix time.' }, (report) =>
    report(startSeconds),
  );
  const cpu = metrics.counter({
    name: 'process_cpu_seconds_total',
    help: 'User and system CPU time used by the process.',
  });
  let counted = 0;
  metrics.beforeScrape(() => {
    const { user, system } = process.cpuUsage();
    cpu.add((user + system - counted) / 1e6);
    counted = user + system;
  });
  const dropped = metrics.counter({
    name: 'ottla_log_lines_dropped_total',
    help: 'Log lines that could not be written: standard error or the log file failed, or standard error was not read.',
  });
  let droppedBefore = 0;
  metrics.beforeScrape(() => {
    const now = droppedLogLines();
    dropped.add(now - droppedBefore);
    droppedBefore = now;
  });
  metrics.reading(
    { name: 'process_open_fds', help: 'Open files and sockets; absent if the system does not report them.' },
    (report) => {
      const open = openFiles();
      if (open !== undefined) report(open);
    },
  );
  metrics.reading(
    { name: 'nodejs_version_info', help: 'The Node.js version, given in the version label.', labels: ['version'] },
    (report) => report(1, process.version),
  );
}

function declareMemory(metrics: Metrics): void {
  let usage = process.memoryUsage();
  metrics.beforeScrape(() => {
    usage = process.memoryUsage();
  });
  const read = (name: string, help: string, of: keyof NodeJS.MemoryUsage): void => {
    metrics.reading({ name, help }, (report) => report(usage[of]));
  };
  read('process_resident_memory_bytes', 'RAM used by the process (resident set size).', 'rss');
  read('nodejs_heap_size_used_bytes', 'JavaScript heap in use.', 'heapUsed');
  read('nodejs_heap_size_total_bytes', 'JavaScript heap allocated from the system.', 'heapTotal');
  read(
    'nodejs_external_memory_bytes',
    'Memory outside the heap that belongs to JavaScript objects, including buffers.',
    'external',
  );
  read('nodejs_array_buffer_bytes', 'Memory used by buffers, such as frames, batches and caches.', 'arrayBuffers');
}

function openFiles(): number | undefined {
  try {
    return readdirSync('/proc/self/fd').length;
  } catch {
    // Only Linux has this value.
    return undefined;
  }
}
