/**
 * Registers a broker in the cluster. It performs the steps of `nextStep` one after another, keeps the session alive,
 * registers again after the session has ended, and unregisters at shutdown. If no node responds, it retries with pauses;
 * the registration is not considered lost.
 */
import {
  type BrokerId,
  backoffMs,
  chanceOf,
  ErrorCode,
  outcome,
  type Platform,
  type ProtocolOutcome,
  retryGraceMs,
  succeeded,
  success,
  ThrottledLog,
  type Timer,
} from '@ottla/base';
import {
  type BrokerEndpoint,
  bucketFeature,
  electionFeatures,
  levelProblem,
  type MetadataAccess,
  type MetadataCommand,
  type MetadataDelta,
  type MissingLogs,
  type ReplyTo,
  type SessionId,
  supportedFeatures,
} from '@ottla/metadata-core';
import { heartbeatsPerTimeoutMin, registrationPauseMsMax, registrationPauseMsMin } from '../../limits.ts';
import type { DirectoryMarker } from './directory-marker.ts';
import { Heartbeat } from './heartbeat.ts';
import {
  type BrokerSelf,
  nextStep,
  ownRegistration,
  type RegistrationState,
  type RegistrationStep,
  sessionOwner,
} from './registration-step.ts';

export interface RegistrationOptions {
  readonly self: BrokerSelf;
  readonly metadata: MetadataAccess;
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger'>;
  readonly rack: string | undefined;
  /** `broker.host.id`. Default: this broker. */
  readonly hostId?: number | undefined;
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** Resolves when all logs in the current image are open or known to be offline. */
  readonly logsOpen: () => Promise<void>;
  /** Whether no replica on this broker lacks records that it had acknowledged. */
  readonly stoppedCleanly: boolean;
  /** The partitions whose logs are missing. `logsOpen` creates these logs. Default: none. */
  readonly missingLogs?: () => readonly MissingLogs[] | undefined;
  /** Undefined in a cluster of one node, whose metadata is in the same directory. */
  readonly marker?: DirectoryMarker | undefined;
  /** The broker configs in the settings of the node. Default: none. */
  readonly settings?: ReadonlyMap<string, string>;
  /** Whether the node has `remote.storage.url`. */
  readonly hasBucket?: boolean;
  /** Called when the metadata contains the registration of this process, and with it `stoppedCleanly`. */
  readonly registered: () => void;
  /** Called when `isSilent` has become true. */
  readonly silent: () => void;
}

/** The result of a step. `retry`: repeat it. `refused`: a retry would fail for the same reason. */
type Done = { readonly kind: 'done' } | { readonly kind: 'retry' | 'refused'; readonly outcome: ProtocolOutcome };

type WorkStep = Exclude<RegistrationStep, { kind: 'idle' }>;

export class Registration {
  readonly #options: RegistrationOptions;
  readonly #heartbeat: Heartbeat;
  #endpoints: readonly BrokerEndpoint[] = [];
  #state: RegistrationState = { aim: 'active', session: undefined, wasRegistered: false };
  #hasBegun = false;
  #isSuspended = false;
  #isWorking = false;
  #mustCheckAgain = false;
  #pause: Timer | undefined;
  #failures = 0;
  #lastProblem = '';
  /** The failures since the last successful step. */
  #problems: ThrottledLog | undefined;
  #whenIdle: ((result: ProtocolOutcome) => void)[] = [];

  constructor(options: RegistrationOptions) {
    this.#options = options;
    const { metadata, platform, sessionTimeoutMs, heartbeatIntervalMs } = options;
    this.#heartbeat = new Heartbeat({
      clock: platform.clock,
      timers: platform.timers,
      intervalMs: Math.min(heartbeatIntervalMs, sessionTimeoutMs / heartbeatsPerTimeoutMin),
      timeoutMs: sessionTimeoutMs,
      keepAlive: (session) => metadata.keepAlive(session),
      gone: (session) => this.#onSessionLost(session),
      late: options.silent,
      caughtUp: () => metadata.caughtUp(),
    });
  }

  /** Why this broker is not active; undefined if it is. */
  get problem(): string | undefined {
    const { self, metadata } = this.#options;
    const there = ownRegistration(self, metadata.image());
    if (there === undefined) return this.#lastProblem === '' ? 'the broker is not registered' : this.#lastProblem;
    if (there.fenced) return 'the broker is fenced';
    if (this.hasContact) return undefined;
    return 'the metadata leader has not answered for the whole session timeout';
  }

  /**
   * Whether no other node can have declared this broker dead, because its session is alive. Always true while sessions
   * are not monitored (a cluster at the first metadata version).
   */
  get hasContact(): boolean {
    const { self, metadata } = this.#options;
    const there = ownRegistration(self, metadata.image());
    return there !== undefined && (there.sessionId === undefined || this.#heartbeat.hasContact);
  }

  /**
   * Whether other brokers may lead the partitions of this one without its knowledge, because the metadata leader does not respond, or
   * did not until now. That takes less than the session timeout. This broker may be cut off, or there may be no metadata leader.
   */
  get isSilent(): boolean {
    return this.#heartbeat.isLate;
  }

  /** Registers the broker. Resolves when it is active for the first time, or when it was refused permanently. */
  begin(endpoints: readonly BrokerEndpoint[]): Promise<ProtocolOutcome> {
    this.#endpoints = endpoints;
    this.#hasBegun = true;
    return this.#untilIdle();
  }

  /** Metadata changes were committed. */
  follow({ brokers, cluster, coordination }: MetadataDelta): void {
    if (!this.#hasBegun || this.#state.aim !== 'active') return;
    const { self, metadata } = this.#options;
    const { session } = this.#state;
    const isGone = session !== undefined && !metadata.image().coordination.sessions.has(session);
    const concernsUs = brokers.some(({ id }) => id === self.id) || cluster !== undefined;
    if (concernsUs || (coordination !== undefined && isGone)) this.#wake();
  }

  /**
   * Ends the session, so that the broker is fenced until `resume`. This needs no disk and no current image. If the command is lost, the
   * session expires.
   */
  suspend(): void {
    const { session } = this.#state;
    this.#isSuspended = true;
    this.#heartbeat.end();
    this.#state = { ...this.#state, session: undefined };
    if (session !== undefined) void this.#perform({ kind: 'endSessions', sessionIds: [session] });
  }

  /** Registers again, as after a lost session. */
  resume(): void {
    this.#isSuspended = false;
    this.#wake();
  }

  /** Transfers leaderships to other brokers. Resolves when that is done or the time is over. */
  shutDown(withinMs: number): Promise<void> {
    return this.#aimFor('shuttingDown', withinMs);
  }

  /**
   * Closes the session, so that all nodes know immediately that this broker has stopped. Resolves when that is done or
   * the time is over.
   */
  async leave(withinMs: number): Promise<void> {
    await this.#aimFor('gone', withinMs);
    this.#pause?.cancel();
    this.#hasBegun = false;
    this.#heartbeat.end();
    this.#settle(outcome(ErrorCode.BROKER_NOT_AVAILABLE, 'The broker has been stopped.'));
  }

  async #aimFor(aim: 'shuttingDown' | 'gone', withinMs: number): Promise<void> {
    if (!this.#hasBegun) return;
    this.#state = { ...this.#state, aim };
    if (this.#isSuspended) return;
    this.#settle(outcome(ErrorCode.BROKER_NOT_AVAILABLE, 'The broker is being stopped.'));
    let limit: Timer | undefined;
    const over = new Promise<void>((resolve) => {
      limit = this.#options.platform.timers.after(withinMs, () => {
        this.#options.platform.logger.warn('broker.stop.late', {
          hint: 'the metadata service did not answer; other nodes notice the stop when the session expires',
        });
        resolve();
      });
    });
    await Promise.race([this.#untilIdle(), over]);
    limit?.cancel();
  }

  #untilIdle(): Promise<ProtocolOutcome> {
    const reached = new Promise<ProtocolOutcome>((resolve) => {
      this.#whenIdle.push(resolve);
    });
    this.#wake();
    return reached;
  }

  #settle(result: ProtocolOutcome): void {
    const waiting = this.#whenIdle;
    this.#whenIdle = [];
    for (const resolve of waiting) resolve(result);
  }

  #wake(): void {
    this.#mustCheckAgain = true;
    this.#pause?.cancel();
    this.#pause = undefined;
    if (!this.#isWorking) this.#options.platform.timers.soon(() => void this.#work());
  }

  async #work(): Promise<void> {
    if (this.#isWorking) return;
    this.#isWorking = true;
    while (this.#mustCheckAgain && this.#hasBegun && !this.#isSuspended) {
      this.#mustCheckAgain = false;
      const step = nextStep(this.#options.self, this.#state, this.#options.metadata.image());
      if (step.kind === 'idle') this.#onAimReached();
      else this.#handleResult(await this.#perform(step));
    }
    this.#isWorking = false;
  }

  #onAimReached(): void {
    if (this.#state.aim === 'active' && !this.#state.wasRegistered) {
      this.#state = { ...this.#state, wasRegistered: true };
      this.#options.registered();
    }
    this.#settle(success);
  }

  #handleResult(done: Done): void {
    if (done.kind === 'done') {
      this.#lastProblem = '';
      this.#problems = undefined;
      this.#failures = 0;
      this.#mustCheckAgain = true;
      return;
    }
    this.#logProblem(done.outcome, done.kind === 'retry' ? retryGraceMs : 0);
    const isFinal = done.outcome.code === ErrorCode.KAFKA_STORAGE_ERROR;
    const isFirst = this.#state.aim === 'active' && !this.#state.wasRegistered;
    if (isFinal || (isFirst && done.kind === 'refused')) {
      this.#settle(done.outcome);
      return;
    }
    if (this.#mustCheckAgain) return;
    this.#failures += 1;
    const pauseMs = backoffMs(
      { firstMs: registrationPauseMsMin, maxMs: registrationPauseMsMax },
      this.#failures,
      chanceOf(this.#options.platform.randomness),
    );
    this.#pause = this.#options.platform.timers.after(pauseMs, () => this.#wake());
  }

  #logProblem({ message }: ProtocolOutcome, graceMs: number): void {
    const { logger, clock } = this.#options.platform;
    this.#lastProblem = message;
    this.#problems ??= new ThrottledLog(logger, clock);
    this.#problems.warn(message, 'broker.registration.waits', { reason: message }, graceMs);
  }

  #perform(step: WorkStep): Promise<Done> {
    switch (step.kind) {
      case 'endSessions':
        return this.#submit({ kind: 'endSessions', sessionIds: step.sessionIds, reason: 'closed' }, () => success);
      case 'openSession':
        return this.#open();
      case 'register':
        return this.#register(step.sessionId);
      case 'unfence':
        return this.#unfence(step);
      case 'announce':
        return this.#setState({ ...step, fenced: false, shuttingDown: true });
    }
  }

  #open(): Promise<Done> {
    const { self, platform, sessionTimeoutMs: timeoutMs } = this.#options;
    const sentMs = platform.clock.monotonicMs();
    return this.#submit({ kind: 'openSession', owner: sessionOwner(self), timeoutMs }, (reply) => {
      // A session that was opened after the stop is not used and expires.
      if (succeeded(reply.outcome) && this.#hasBegun) {
        this.#state = { ...this.#state, session: reply.sessionId };
        this.#heartbeat.begin(reply.sessionId, sentMs);
      }
      return reply.outcome;
    });
  }

  #register(sessionId: SessionId | undefined): Promise<Done> {
    const { self, rack, platform, stoppedCleanly, metadata, hostId = self.id } = this.#options;
    // A metadata leader of an earlier version knows no hosts, and would put several replicas on this one.
    const problem = hostId === self.id ? undefined : levelProblem(metadata.image(), 'hosts');
    if (problem !== undefined) return Promise.resolve({ kind: 'refused', outcome: problem });
    const { settings = new Map<string, string>() } = this.#options;
    const flushPolicy = settings.get('log.flush.policy') as 'group' | 'os' | undefined;
    const missingLogs = this.#options.missingLogs?.();
    const mark = this.#options.marker?.present();
    const command = {
      kind: 'registerBroker',
      brokerId: self.id,
      incarnationId: self.incarnationId,
      endpoints: this.#endpoints,
      rack,
      features: [
        ...supportedFeatures,
        ...(this.#options.hasBucket === true ? [{ name: bucketFeature, min: 0, max: 0 }] : []),
        ...electionFeatures({ texts: settings }),
      ],
      fenced: true,
      stoppedCleanly,
      ...(sessionId === undefined ? {} : { sessionId }),
      ...(hostId === self.id ? {} : { hostId: hostId as BrokerId }),
      ...(missingLogs === undefined ? {} : { missingLogs }),
      ...(mark === undefined ? {} : { mark }),
      ...(flushPolicy === undefined ? {} : { flushPolicy }),
    } as const;
    return this.#submit(command, (reply) => {
      if (succeeded(reply.outcome))
        platform.logger.info('broker.registered', { brokerEpoch: reply.brokerEpoch, session: sessionId ?? 0 });
      return reply.outcome;
    });
  }

  async #unfence({ brokerEpoch }: Extract<WorkStep, { kind: 'unfence' }>): Promise<Done> {
    const { metadata, logsOpen, marker } = this.#options;
    if (!(await metadata.caughtUp())) return { kind: 'retry', outcome: notCaughtUp };
    await logsOpen();
    if (marker !== undefined) await marker.registered(brokerEpoch);
    if (this.#state.aim !== 'active') return { kind: 'done' };
    return this.#setState({ brokerEpoch, fenced: false, shuttingDown: false });
  }

  #setState(
    wanted: Pick<Extract<MetadataCommand, { kind: 'setBrokerState' }>, 'brokerEpoch' | 'fenced' | 'shuttingDown'>,
  ): Promise<Done> {
    const { brokerEpoch, fenced, shuttingDown } = wanted;
    const brokerId = this.#options.self.id;
    return this.#submit(
      { kind: 'setBrokerState', brokerId, brokerEpoch, fenced, shuttingDown },
      (reply) => reply.outcome,
    );
  }

  async #submit<Command extends MetadataCommand>(
    command: Command,
    take: (reply: ReplyTo<Command>) => ProtocolOutcome,
  ): Promise<Done> {
    const result = await this.#options.metadata.submit(command);
    if (result.kind !== 'committed') return { kind: 'retry', outcome: result.outcome };
    const taken = take(result.reply);
    if (succeeded(taken)) return { kind: 'done' };
    return { kind: retriableCodes.has(taken.code) ? 'retry' : 'refused', outcome: taken };
  }

  #onSessionLost(session: SessionId): void {
    this.#options.platform.logger.warn('broker.session.lost', { session });
    this.#heartbeat.end();
    this.#state = { ...this.#state, session: undefined };
    this.#wake();
  }
}

/** Errors caused by concurrent changes. The next step is derived from the new image. */
const retriableCodes: ReadonlySet<ErrorCode> = new Set([ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.STALE_BROKER_EPOCH]);

const notCaughtUp = outcome(
  ErrorCode.NOT_CONTROLLER,
  'No metadata leader confirmed that this broker has the latest metadata.',
);
