/** The routes of `@ottla/http` behind a link to their node. This is the work of the process of the routes. */
import { type Logger, silentLogger } from '@ottla/base';
import {
  createHttpRoutes,
  type HttpRoutes,
  type NodeAccess,
  type NodeFacts,
  type RegistryAccess,
  type SignInProvider,
} from '@ottla/http';
import { HttpError, RequestBudget } from '@ottla/http-guards';
import { createNodeCompression, createNodeRandomness, nodeClock, nodeCrc32c, nodeTimers } from '@ottla/platform-node';
import { createSchemaThreads, type SchemaThreads } from '../schemas/schema-workers.ts';
import type { SignInSettings } from '../settings/sign-in-settings.ts';
import { typedConfig } from '../settings/typed-configs.ts';
import { consoleFile } from './console-files.ts';
import { registryChecksAtOnceMax, registryReadsAtOnceMax } from './limits.ts';
import { Link, type Send } from './link.ts';
import type { NodeFunctions, RoutesFunctions } from './link-functions.ts';
import { LinkedNetwork } from './linked-network.ts';
import type { RoutesHeap } from './routes-heap.ts';
import { ServedRequests } from './served-requests.ts';
import { valueConversions } from './value-conversions.ts';

/** Serves the routes over a link. `heap` is undefined if they run in the node's own process. */
export function serveRoutes(send: Send, unsentBytesMax: number, heap?: RoutesHeap): Link<NodeFunctions> {
  const link = new Link<NodeFunctions>(send, ['openCall', 'readListing', 'sourcesOf']);
  const network = new LinkedNetwork(link);
  const requests = new ServedRequests(link, unsentBytesMax);
  const threads = createSchemaThreads();
  const probe = (): undefined => undefined;
  const start = (facts: NodeFacts, signIn: SignInSettings | undefined): void => {
    const access = accessOf(facts, link, network, threads);
    const routes: HttpRoutes = createHttpRoutes({
      ...access,
      ...(signIn && { signInProvider: providerOf(signIn, access) }),
    });
    link.serve<Omit<RoutesFunctions, 'start'>>({
      ...network.functions,
      probe,
      respond: (request) => {
        heap?.requestBegan(request, requests.liveReaders);
        return requests.respond(request, routes);
      },
      readResponse: (id) => requests.read(id),
      endRequest: (id) => {
        heap?.requestEnded(id);
        requests.end(id);
      },
      close: async () => {
        await Promise.all([routes.close(), threads.close()]);
      },
    });
  };
  link.serve<Pick<RoutesFunctions, 'start' | 'probe'>>({ start, probe });
  return link;
}

/** The first sign-in loads the library. */
function providerOf(settings: SignInSettings, { platform }: NodeAccess): () => Promise<SignInProvider> {
  let loaded: Promise<SignInProvider> | undefined;
  return () =>
    (loaded ??= import('../login/openid-provider.ts').then((module) => module.openIdProvider(settings, platform)));
}

function accessOf(
  facts: NodeFacts,
  link: Link<NodeFunctions>,
  network: LinkedNetwork,
  threads: SchemaThreads,
): NodeAccess {
  const logger: Logger = { ...silentLogger, error: (event, fields) => link.tell('logError', event, fields) };
  return {
    ...facts,
    platform: {
      clock: nodeClock,
      timers: nodeTimers,
      randomness: createNodeRandomness(),
      compression: createNodeCompression(),
      crc32c: nodeCrc32c,
      logger,
    },
    registry: registryOf(link, threads),
    identify: async ({ id }, authorization) => {
      const login = await link.ask('identify', id, authorization);
      if ('caller' in login) return login.caller;
      throw new HttpError(login.status, login.message, { headers: login.headers ?? {} });
    },
    networkOf: (caller) => network.of(caller),
    permits: (...parameters) => link.ask('permits', ...parameters),
    topicConfig: (topic) => link.ask('topicConfig', topic),
    topicId: (topic) => link.ask('topicId', topic),
    whyNotPrimary: () => link.ask('whyNotPrimary'),
    topicAccess: (...parameters) => link.ask('topicAccess', ...parameters),
    reportLive: (report) => link.tell('reportLive', report),
    storedConfig: typedConfig,
    consoleFile,
  };
}

/** Limits concurrent registry calls. The node would hold the schemas of all that wait for the metadata leader, and resume them at once. */
function registryOf(link: Link<NodeFunctions>, threads: SchemaThreads): RegistryAccess {
  const [reads, checks] = [
    new RequestBudget(registryReadsAtOnceMax, nodeTimers),
    new RequestBudget(registryChecksAtOnceMax, nodeTimers),
  ];
  const within =
    <Name extends keyof NodeFunctions>(budget: RequestBudget, name: Name) =>
    (...parameters: Parameters<NodeFunctions[Name]>): Promise<Awaited<ReturnType<NodeFunctions[Name]>>> =>
      budget.with(1, () => link.ask(name, ...parameters));
  return {
    // The schema of a known id needs no leader, and must not wait behind calls that do.
    schema: (...parameters) => link.ask('schema', ...parameters),
    version: within(reads, 'version'),
    settings: within(reads, 'settings'),
    idsOf: within(reads, 'idsOf'),
    validatesNewSchemas: within(reads, 'validatesNewSchemas'),
    lastId: within(reads, 'lastId'),
    change: within(reads, 'change'),
    formatted: within(checks, 'formatted'),
    lookUp: within(checks, 'lookUp'),
    test: within(checks, 'test'),
    register: within(checks, 'register'),
    ...valueConversions(threads, {
      sourcesOf: (...parameters) => link.ask('sourcesOf', ...parameters),
      latestSource: within(checks, 'latestSource'),
    }),
    async *list({ id }, ...parameters): AsyncGenerator<readonly unknown[], undefined> {
      await within(reads, 'openListing')(id, ...parameters);
      for (let isLast = false; !isLast;) {
        const step = await link.ask('readListing', id);
        isLast = step.isLast;
        if (step.items.length > 0) yield step.items;
      }
    },
  };
}
