/** Connects the routes of `@ottla/http` to a node. They are loaded by the first request, so a node without any pays nothing for them. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { type BrokerId, type ConnectionSecurity, ottlaVersion, type Platform, settingValue } from '@ottla/base';
import { type Caller, nodeDefaults } from '@ottla/broker';
import type { HttpRoutes, NodeAccess, HttpError as Refusal } from '@ottla/http';
import { resolveTopicConfig } from '@ottla/metadata-core';
import type { AssembledNode } from '../node/assemble.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { isLoopback, requiresLogin } from '../settings/security.ts';
import { typedConfig } from '../settings/typed-configs.ts';
import { CallsOnBehalf } from './calls-on-behalf.ts';
import { consoleFile } from './console-files.ts';
import { httpSettings } from './http-settings.ts';

/** What is needed of the loaded package, beside its routes. */
interface HttpModule {
  readonly HttpError: typeof Refusal;
}

/** Why the node does not serve the routes, or undefined if it does. */
export function httpApiOffBecause(settings: NodeSettings): string | undefined {
  const choice = settingValue(settings.resolved, httpSettings.httpApi);
  if (choice === 'off') return 'the setting http.api is off';
  if (choice === 'on' || isLoopback(settings.host) || requiresLogin(settings, settings.security.http)) return undefined;
  return 'this port is open beyond loopback without logins; require logins, or set http.api=on';
}

export class HttpApi {
  readonly #node: AssembledNode;
  readonly #platform: Platform;
  readonly #settings: NodeSettings;
  readonly #security = new WeakMap<IncomingMessage, ConnectionSecurity>();
  #opened: Promise<HttpRoutes> | undefined;
  #calls: CallsOnBehalf | undefined;

  constructor(node: AssembledNode, platform: Platform, settings: NodeSettings) {
    this.#node = node;
    this.#platform = platform;
    this.#settings = settings;
  }

  async answer(request: IncomingMessage, response: ServerResponse, security: ConnectionSecurity): Promise<void> {
    this.#security.set(request, security);
    this.#opened ??= import('@ottla/http').then((http) => http.createHttpRoutes(this.#access(http)));
    await (await this.#opened).answer(request, response);
  }

  async close(): Promise<void> {
    await (await this.#opened?.catch(() => undefined))?.close();
    this.#calls?.close();
  }

  #access(http: HttpModule): NodeAccess {
    const [{ broker, metadata, identity, behalf }, platform, settings] = [this.#node, this.#platform, this.#settings];
    const calls = new CallsOnBehalf({ platform, nodeId: identity.nodeId, metadata, server: behalf });
    this.#calls = calls;
    const advertised = [...settings.listeners.kafka, ...settings.listeners.grpc].map(
      (one) => one.advertised.host ?? one.host,
    );
    const hostNames = [settings.host, ...advertised, ...settingValue(settings.resolved, httpSettings.httpAllowedHosts)];
    const defaults = nodeDefaults(settings.resolved, identity.nodeId as BrokerId);
    return {
      services: broker.services,
      nodeId: identity.nodeId,
      version: ottlaVersion,
      platform,
      hostNames: hostNames.map((name) => name.toLowerCase()),
      isOnLoopback: isLoopback(settings.host),
      requiresLogin: requiresLogin(settings, settings.security.http),
      identify: (request, authorization) => this.#identify(request, authorization, http),
      networkOf: (caller) => calls.networkOf(caller),
      topicConfig: (topic) => resolveTopicConfig(metadata.image(), topic, defaults),
      topicId: (topic) => metadata.image().topicIds.get(topic) ?? '',
      storedConfig: typedConfig,
      connectUrls: settingValue(settings.resolved, httpSettings.httpConnectUrls),
      consoleFile,
    };
  }

  async #identify(
    request: IncomingMessage,
    authorization: string | undefined,
    { HttpError }: HttpModule,
  ): Promise<Caller> {
    const { authenticator } = this.#node.broker.admission;
    const { remoteAddress: host, remotePort: port } = request.socket;
    const security = this.#security.get(request);
    if (host === undefined || security === undefined) throw new HttpError(400, 'the connection has ended');
    const { caller, refusal } = await authenticator.authenticate({
      listener: 'http',
      security,
      host,
      port,
      authorization,
    });
    if (refusal?.isRetriable === true) throw new HttpError(503, refusal.message);
    if (refusal !== undefined)
      throw new HttpError(401, refusal.message, {
        headers: { 'www-authenticate': authenticator.challenges.join(', ') },
      });
    return caller;
  }
}
