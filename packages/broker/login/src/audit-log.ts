/**
 * The audit log: logins, refusals and administrative changes, as events `audit.*` of the node's log. Each kind has its
 * own limit, so a flood of refusals cannot displace a change.
 */
import { connectRestClientId, type LogFields, type Platform, printable, type Timer } from '@ottla/base';
import { auditEventsPerSecondMax, auditRepeatMs, auditTextCharsMax } from './limits.ts';
import type { Client } from './login-types.ts';
import type { Caller, Operation, Principal, Resource } from './principal.ts';
import { RecentMap } from './recent-map.ts';

type Kind = keyof typeof auditEventsPerSecondMax;

/** The facts of an event. They must contain no secret. */
export type AuditFields = Readonly<Record<string, string | number | boolean | undefined>>;

type Level = 'info' | 'warn';

export class AuditLog {
  readonly #platform: Pick<Platform, 'clock' | 'timers' | 'logger'>;
  readonly #isSecured: boolean;
  readonly #repeats = new RecentMap<{ readonly loggedMs: number; count: number }>();
  /** The events of each kind in its current second, including the dropped ones. */
  readonly #counts = new Map<Kind, number>();
  readonly #secondTimers = new Map<Kind, Timer>();

  constructor(platform: Pick<Platform, 'clock' | 'timers' | 'logger'>, isSecured: boolean) {
    this.#platform = platform;
    this.#isSecured = isSecured;
  }

  loggedIn({ host, listener }: Client, { name, mechanism }: Principal): void {
    this.#logUnlessRepeated('login', 'info', { user: name, remote: host, listener, mechanism });
  }

  /** `user` must be a known user. Any other name may be a password that was typed into the wrong field. */
  loginFailed(
    { host, listener }: Client,
    failure: { mechanism?: string; user?: string | undefined; reason: string },
  ): void {
    this.#logUnlessRepeated('login_failed', 'warn', { remote: host, listener, ...failure });
  }

  /**
   * A request has no credentials. Over HTTP that is no failed login: browsers and the console send them only after a challenge. A Connect
   * worker passes such requests on, and makes its own to learn whether the cluster needs logins.
   */
  loginMissing({ host, listener, clientId }: Client, reason: string): void {
    const fields = { remote: host, listener, reason };
    if (listener === 'http' || clientId === connectRestClientId)
      this.#logUnlessRepeated('login_required', 'info', fields);
    else this.#logUnlessRepeated('login_failed', 'warn', fields);
  }

  /**
   * The caller lacks a right. A denied description is no warning over HTTP: the console's pages request all that they could show. Nor are
   * the denied configs of a topic or a group over gRPC: a queue's worker with the least rights tries to read them at each start, and goes on.
   */
  refused(caller: Caller, { operation, resource }: { operation: Operation; resource: Resource }): void {
    const isRoutine =
      caller.listener === 'http'
        ? operation.startsWith('describe')
        : caller.listener === 'grpc' && operation === 'describeConfigs' && ['topic', 'group'].includes(resource.kind);
    this.#logUnlessRepeated('refused', isRoutine ? 'info' : 'warn', {
      ...who(caller),
      operation,
      resourceType: resource.kind,
      resourceName: resource.name,
    });
  }

  /** The caller has changed the cluster. `action` is like `topic.create`. */
  changed(caller: Caller, action: string, fields: AuditFields = {}): void {
    if (this.#hasRoom('changed'))
      this.#write('changed', 'info', shown({ action, ...fields, ...who(caller), clientId: caller.clientId }));
  }

  /** Reports the events that were dropped in the current second, and leaves no timer. */
  close(): void {
    for (const kind of this.#counts.keys()) this.#endSecond(kind);
  }

  /** Logs an event, unless an equal one was logged within `auditRepeatMs`. The next one that is logged counts those that were left out. */
  #logUnlessRepeated(kind: Kind, level: Level, facts: AuditFields): void {
    const fields = shown(facts);
    const key = kind + JSON.stringify(fields);
    const nowMs = this.#platform.clock.monotonicMs();
    const before = this.#repeats.get(key);
    if (before !== undefined && nowMs - before.loggedMs < auditRepeatMs) before.count += 1;
    else if (this.#hasRoom(kind)) {
      this.#repeats.set(key, { loggedMs: nowMs, count: 0 });
      this.#write(
        kind,
        level,
        before === undefined || before.count === 0 ? fields : { ...fields, repeats: before.count },
      );
    }
  }

  #hasRoom(kind: Kind): boolean {
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    if (count === 1)
      this.#secondTimers.set(
        kind,
        this.#platform.timers.after(1000, () => this.#endSecond(kind)),
      );
    return count <= auditEventsPerSecondMax[kind];
  }

  #endSecond(kind: Kind): void {
    const count = (this.#counts.get(kind) ?? 0) - auditEventsPerSecondMax[kind];
    this.#counts.delete(kind);
    this.#secondTimers.get(kind)?.cancel();
    if (count > 0) this.#write('dropped', 'warn', { kind, count });
  }

  #write(kind: Kind | 'dropped', level: Level, fields: LogFields): void {
    this.#platform.logger[this.#isSecured || kind === 'refused' ? level : 'debug'](`audit.${kind}`, fields);
  }
}

function who({ principal, host, listener }: Caller): AuditFields {
  return { user: principal.name, remote: host, listener };
}

function shown(fields: AuditFields): LogFields {
  const texts: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(fields))
    if (value !== undefined)
      texts[name] = typeof value === 'string' ? printable(value.slice(0, auditTextCharsMax)) : value;
  return texts;
}
