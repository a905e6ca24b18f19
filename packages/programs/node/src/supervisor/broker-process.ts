/** One run of a broker's process, as its supervisor sees it. */
import { type ChildProcess, fork } from 'node:child_process';
import { createInterface } from 'node:readline';
import { messageOf, ottlaVersion } from '@ottla/base';
import { type FlushingLogger, nodeTimers } from '@ottla/platform-node';
import { httpSilenceMsMax } from '../http/limits.ts';
import { isBatch, Link } from '../http/link.ts';
import { ProcessWatchdog } from '../http/process-watchdog.ts';
import type { NodePorts } from '../node/ports-file.ts';
import { NodeError } from '../node-error.ts';
import type { BrokerFunctions, BrokerOrder, SupervisorFunctions } from './link-functions.ts';

export interface ProcessOptions {
  readonly id: number;
  /** The file of the command `ottla`. */
  readonly program: string;
  readonly nodeFlags: readonly string[];
  readonly logger: FlushingLogger;
  readonly order: () => BrokerOrder;
  readonly onStarted: (ports: NodePorts) => void;
  readonly readRequest: SupervisorFunctions['readRequest'];
}

export interface ProcessEnd {
  /** Undefined after a clean stop. */
  readonly reason: string | undefined;
  /** Set if the broker has reported the reason itself. */
  readonly error: NodeError | undefined;
}

/**
 *     loading ─▶ starting ─▶ started
 *
 * A loading process has not asked for its order yet. It gets no messages, and has opened no file.
 */
export class BrokerProcess {
  readonly link: Link<BrokerFunctions>;
  readonly ended: Promise<ProcessEnd>;
  readonly #child: ChildProcess;
  #phase: 'loading' | 'starting' | 'started' = 'loading';
  #isStopping = false;
  #isHung = false;
  #error: NodeError | undefined;

  /** Throws if the system has no memory for a process. */
  constructor(options: ProcessOptions) {
    const child = fork(options.program, ['start', '--supervised', ottlaVersion], {
      execArgv: [...options.nodeFlags],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    this.#child = child;
    this.link = new Link((batch, sent) => void child.send(batch, sent));
    this.link.serve<SupervisorFunctions>({
      order: () => {
        if (this.#isStopping) return undefined;
        this.#phase = 'starting';
        return options.order();
      },
      started: (ports) => {
        this.#phase = 'started';
        options.onStarted(ports);
      },
      failed: (code, message) => {
        this.#error = new NodeError(code, message);
      },
      readRequest: options.readRequest,
    });
    this.ended = this.#watch(options.id);
    relayLog(child, options);
    options.logger.info('supervisor.process_started', { broker: options.id, processId: child.pid });
  }

  get isLoading(): boolean {
    return this.#phase === 'loading';
  }

  get isStarted(): boolean {
    return this.#phase === 'started';
  }

  stop(): void {
    this.#isStopping = true;
    if (this.isLoading) this.#child.kill('SIGKILL');
    else this.link.tell('stop');
  }

  #watch(id: number): Promise<ProcessEnd> {
    const child = this.#child;
    const watchdog = new ProcessWatchdog(nodeTimers, {
      // If the link is closed, the process has ended.
      probe: () => void (this.isLoading || this.link.ask('servesApi').catch(() => undefined)),
      onHung: () => {
        this.#isHung = true;
        child.kill('SIGKILL');
      },
    });
    child.on('message', (message) => {
      if (!isBatch(message)) return;
      watchdog.heard();
      this.link.receive(message);
    });
    child.on('error', (error) => {
      this.#error ??= new NodeError('io', `its process cannot run: ${messageOf(error)}`, { cause: error });
    });
    return new Promise((resolve) => {
      child.once('close', (code, signal) => {
        watchdog.stop();
        this.link.close(new Error(`the process of broker ${id} has ended; a request may have taken effect`));
        resolve({ reason: this.#reasonOfEnd(code, signal), error: this.#error });
      });
    });
  }

  #reasonOfEnd(code: number | null, signal: string | null): string | undefined {
    if (this.#isStopping && (code === 0 || this.isLoading)) return undefined;
    if (this.#isHung) return `it did not respond for ${httpSilenceMsMax / 1000} s, and was killed`;
    return this.#error?.message ?? `its process ended with ${signal ?? `the exit code ${code}`}`;
  }
}

/** Long lines would mix if the processes wrote to one pipe themselves. Other output, such as that of a crash, becomes events. */
function relayLog({ stderr }: ChildProcess, { id, logger }: ProcessOptions): void {
  if (!stderr) return;
  createInterface({ input: stderr }).on('line', (line) => {
    if (line.startsWith('{"level":') && line.endsWith('}')) logger.relay(`${line}\n`);
    else if (line.trim() !== '') logger.error('supervisor.process_output', { fromBroker: id, text: line });
  });
}
