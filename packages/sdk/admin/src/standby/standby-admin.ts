import { pollUntil, randomHex } from '@ottla/base';
import {
  type AbortOptions,
  type CallGuard,
  type Connection,
  InvalidOptionError,
  objectArgument,
  RequestFailedError,
  weakMapOfAllCopies,
} from '@ottla/client-core';
import { type PairSiteRequest, standbyService } from '@ottla/rpc';
import { siteAddressFields, siteTlsFields } from '../argument-fields.ts';
import type { AdminContext } from '../context.ts';
import { isRetriable } from '../error-kinds.ts';
import { standbyWaits } from '../limits.ts';
import type {
  SiteAddress,
  StandbyPhase,
  StandbyPromotionOptions,
  StandbyStatus,
  StandbySwitchOptions,
  StandbyWaitOptions,
} from './standby-types.ts';

const actionWords = {
  switch: 'switch the sites',
  promote: 'promote the standby',
  rewind: 'rewind the standby',
  startDrill: 'start the drill',
  endDrill: 'end the drill',
  unpair: 'unpair the site',
};
type Action = keyof typeof actionWords;

/** The argument of `pair` may come from another copy of this package, whose private members this copy cannot read. */
const connections = weakMapOfAllCopies<object, Connection>('standbyConnections');

/** Manages a standby cluster, which copies a whole cluster at another site. Except for `status` and `unpair`, call these on the standby. */
export class StandbyAdmin {
  readonly #connection: Connection;
  readonly #guard: CallGuard;

  /** @internal */
  constructor({ guard, connection }: Pick<AdminContext, 'guard' | 'connection'>) {
    this.#guard = guard;
    this.#connection = connection;
    connections.set(this, connection);
  }

  /** The phase of this site, and the age of the standby's latest recovery point. */
  status(options?: AbortOptions): Promise<StandbyStatus> {
    return this.#guard.read('status', options, async () => {
      const { otherPhase, ...status } = await this.#connection.callAny(
        standbyService.describeStandby,
        {},
        'describe the site',
      );
      return { ...status, otherPhase: otherPhase === '' ? undefined : otherPhase } as StandbyStatus;
    });
  }

  /**
   * Makes this empty cluster the standby of another one, and resolves when the two can reach each other. This cluster's
   * users and permissions are replaced by the primary's. For an existing pair, it replaces the addresses and the
   * secret.
   *
   * @example
   * const first = await (await connect({ bootstrapServers: 'a1:9093' })).admin();
   * const second = await (await connect({ bootstrapServers: 'b1:9093' })).admin();
   * await second.standby.pair(first.standby, { primary: { servers: 'a1:9093,a2:9093' }, standby: { servers: 'b1:9093' } });
   */
  pair(
    primary: StandbyAdmin,
    addresses: { readonly primary: SiteAddress; readonly standby: SiteAddress } & AbortOptions,
  ): Promise<StandbyStatus> {
    return this.#guard.run(
      { method: 'pair', names: { primary: true, standby: true } },
      addresses,
      async (addresses) => {
        const connection = connections.get(primary);
        if (connection === undefined)
          throw new InvalidOptionError('primary must be the member standby of an Admin of this version');
        for (const site of ['primary', 'standby'] as const) {
          const address = objectArgument(site, addresses[site], "an object, for example { servers: 'a1:9093' }");
          this.#guard.checkFields(address, siteAddressFields);
          this.#guard.checkFields(address.tls, siteTlsFields);
        }
        const other = new StandbyAdmin({ guard: this.#guard, connection });
        const [first, second] = await Promise.all([primary.status(), this.status()]);
        const problem = pairProblem(first, second);
        if (problem !== undefined) throw failure(problem);
        const { randomness } = this.#connection.platform;
        const shared = { era: first.era, secret: randomHex(randomness) + randomHex(randomness) };
        for (const validateOnly of [true, false]) {
          await other.#pair({
            ...shared,
            validateOnly,
            isStandby: false,
            otherClusterId: second.clusterId,
            connection: propertiesOf(addresses.standby),
          });
          await this.#pair({
            ...shared,
            validateOnly,
            isStandby: true,
            otherClusterId: first.clusterId,
            connection: propertiesOf(addresses.primary),
          });
        }
        const isInContact = ({ otherPhase }: StandbyStatus): boolean => otherPhase !== undefined;
        const unreached =
          'the sites are paired, but one does not reach the other; correct its addresses, and pair them again';
        const options = { timeoutMs: standbyWaits.contactMs, signal: addresses.signal };
        await this.#until(isInContact, options, unreached).catch(async (error: unknown) => {
          // The standby's first recovery point replaces its users, so our login there may fail. If the primary knows a point, go on.
          if ((await primary.status()).pointAgeMs === undefined) throw error;
        });
        return other.#until(isInContact, options, unreached);
      },
    );
  }

  /**
   * Performs a planned switchover: the primary stops serving clients, its last writes are copied, and the two sites
   * swap roles. Nothing is lost.
   */
  switchOver(options: StandbySwitchOptions = {}): Promise<StandbyStatus> {
    return this.#guard.run(
      { method: 'switchOver', names: { onProgress: true, acceptIncomplete: true } },
      options,
      async (options) => {
        await this.#begin('switch', options);
        const status = await this.#until(
          ({ phase, otherPhase }) => phase === 'primary' || otherPhase === 'primary',
          options,
        );
        if (status.phase === 'primary') return requireComplete(status, options);
        throw failure(
          'the standby has not got the last writes in time, so the primary is open again, and nothing has changed',
          status,
        );
      },
    );
  }

  /**
   * Fails over after a disaster: this site starts serving clients from its latest recovery point. Writes after that
   * point are lost.
   */
  promote(options: StandbyPromotionOptions = {}): Promise<StandbyStatus> {
    return this.#guard.run(
      { method: 'promote', names: { onProgress: true, force: true, acceptIncomplete: true } },
      options,
      async (options) => requireComplete(await this.#change('promote', 'primary', options), options),
    );
  }

  /**
   * Makes a stopped standby follow a primary that was reverted or has lost records. Records that only the standby has
   * are set aside. Resolves when the standby has a complete recovery point again.
   */
  rewind(options: StandbyWaitOptions = {}): Promise<StandbyStatus> {
    return this.#guard.run({ method: 'rewind', names: { onProgress: true } }, options, async (options) => {
      await this.#begin('rewind', options);
      return this.#until(({ incomplete }) => incomplete.length === 0, options);
    });
  }

  /** Opens this site to clients for a failover test. Nothing is copied until `endDrill`. */
  startDrill(options: StandbyWaitOptions = {}): Promise<StandbyStatus> {
    return this.#guard.run({ method: 'startDrill', names: { onProgress: true } }, options, (options) =>
      this.#change('startDrill', 'drill', options),
    );
  }

  /** Discards everything that was written during the drill, and resumes copying from the primary. */
  endDrill(options: StandbyWaitOptions = {}): Promise<StandbyStatus> {
    return this.#guard.run({ method: 'endDrill', names: { onProgress: true } }, options, (options) =>
      this.#change('endDrill', 'following', options),
    );
  }

  /**
   * Makes this site forget the other one. Use `force` for a primary that was replaced, or for a standby that has no
   * recovery point.
   */
  unpair(options: { readonly force?: boolean | undefined } & AbortOptions = {}): Promise<StandbyStatus> {
    return this.#guard.run({ method: 'unpair', names: { force: true } }, options, (options) =>
      this.#change('unpair', 'unpaired', options),
    );
  }

  async #pair(request: PairSiteRequest): Promise<void> {
    await this.#connection.callAny(
      standbyService.pairSite,
      request,
      `pair the ${request.isStandby ? 'standby' : 'primary'}`,
    );
  }

  async #change(action: Action, goal: StandbyPhase, options: StandbyPromotionOptions): Promise<StandbyStatus> {
    await this.#begin(action, options);
    return this.#until(({ phase }) => phase === goal, options);
  }

  async #begin(action: Action, { force = false, acceptIncomplete = false }: StandbyPromotionOptions): Promise<void> {
    await this.#connection.callAny(standbyService.changeSite, { action, force, acceptIncomplete }, actionWords[action]);
  }

  async #until(
    isReached: (status: StandbyStatus) => boolean,
    { onProgress, signal, timeoutMs = standbyWaits.changeMs }: StandbyWaitOptions & { readonly timeoutMs?: number },
    late = 'the change has not ended in time, and goes on; see "ottla standby status"',
  ): Promise<StandbyStatus> {
    const options = { intervalMs: standbyWaits.pauseMs, timeoutMs, signal };
    let status: StandbyStatus | undefined;
    const reached = await pollUntil(this.#connection.platform, options, async () => {
      status = await this.status().catch((error: unknown) => {
        if (isRetriable(error)) return undefined;
        throw error;
      });
      if (status === undefined || isReached(status)) return status;
      onProgress?.(status);
      return undefined;
    });
    if (reached !== undefined) return reached;
    signal?.throwIfAborted();
    throw failure(late, status);
  }
}

/** Throws if the new primary lacks records of its recovery point, unless that is accepted. Only the promotion reveals such a loss. */
function requireComplete(status: StandbyStatus, { acceptIncomplete }: StandbySwitchOptions): StandbyStatus {
  if (status.incomplete.length === 0 || acceptIncomplete === true) return status;
  throw failure(
    `this site is the primary, but has lost records of its point in ${status.incomplete.join(', ')}. Check these topics before you start the applications`,
  );
}

function failure(message: string, status?: StandbyStatus): RequestFailedError {
  return new RequestFailedError([message, ...(status?.problems ?? [])].join('. '), { retriable: false });
}

function pairProblem(first: StandbyStatus, second: StandbyStatus): string | undefined {
  // A primary that has lost its data must not empty its standby.
  if (first.phase === 'unpaired' && second.phase !== 'unpaired')
    return `cluster ${second.clusterId} belongs to a pair that cluster ${first.clusterId} does not know. A new standby must be an empty cluster`;
  if (second.phase === 'unpaired' && first.phase !== 'unpaired' && first.phase !== 'primary')
    return `cluster ${first.clusterId} is no primary; see "ottla standby status" there`;
  if (second.phase === 'primary' && first.phase !== 'primary' && second.otherClusterId === first.clusterId)
    return `the sites are paired the other way: cluster ${second.clusterId} is the primary. Swap them in this command to replace the secret, or run "ottla standby switch" on cluster ${first.clusterId} to change their roles`;
  const index = first.settings.findIndex((setting, at) => setting !== second.settings[at]);
  if (index < 0) return undefined;
  return `the primary has ${first.settings[index]}, and the standby ${second.settings[index]}. Give the nodes of both the same setting`;
}

function propertiesOf({ servers, tls }: SiteAddress): PairSiteRequest['connection'] {
  const properties = Object.entries({
    'bootstrap.servers': servers,
    'security.protocol': tls && 'SSL',
    'ssl.truststore.certificates': tls?.ca,
    'ssl.keystore.certificate.chain': tls?.cert,
    'ssl.keystore.key': tls?.key,
    'ssl.key.password': tls?.passphrase,
    'ssl.server.name': tls?.servername,
  });
  return properties.flatMap(([name, value]) => (value === undefined ? [] : [{ name, value }]));
}
