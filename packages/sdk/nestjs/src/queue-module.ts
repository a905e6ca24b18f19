// oxlint-disable typescript/no-extraneous-class -- Nest identifies a module by its class
import { type DynamicModule, type FactoryProvider, Global, Module, type ModuleMetadata } from '@nestjs/common';
import { ModuleRef, ModulesContainer } from '@nestjs/core';
import { Client } from '@ottla/client';
import { type Duration, InvalidOptionError } from '@ottla/client-core';
import { getQueueToken, NODE_REF } from './decorators.ts';
import { ProcessorRunner } from './processor-runner.ts';
import { type QueueModuleOptions, QueueRegistry, type RegisterQueueOptions } from './queue-registry.ts';

/** Options that depend on other providers, such as a `ConfigService`. */
export type AsyncOptions<Options> = Pick<ModuleMetadata, 'imports'> &
  Pick<FactoryProvider<Options>, 'useFactory' | 'inject'>;

type AsyncQueueOptions = AsyncOptions<Omit<RegisterQueueOptions<Duration>, 'name'>> &
  Pick<RegisterQueueOptions<Duration>, 'name'>;

const rootOptionsToken = 'OttlaQueueModuleOptions';

/**
 * Makes queues injectable, and runs the processors of the application.
 *
 * ```ts
 * imports: [QueueModule.forRoot({ bootstrapServers }), QueueModule.registerQueue({ name: 'emails', attempts: 3 })]
 * ```
 */
export class QueueModule {
  /** Sets the connection and the defaults of all queues. Import it once. */
  static forRoot(options: QueueModuleOptions<Duration> = {}): DynamicModule {
    return QueueModule.forRootAsync({ useFactory: () => options });
  }

  /** Like `forRoot`, with options from a factory. */
  static forRootAsync({
    imports = [],
    inject = [],
    useFactory,
    ...fixed
  }: AsyncOptions<QueueModuleOptions<Duration>>): DynamicModule {
    checkFactory('forRootAsync', useFactory);
    return {
      module: QueueModule,
      global: true,
      imports: [QueueWorkersModule, ...imports],
      providers: [
        {
          provide: rootOptionsToken,
          inject,
          useFactory: async (...injected: unknown[]) => ({ ...fixed, ...(await useFactory(...injected)) }),
        },
      ],
      exports: [rootOptionsToken],
    };
  }

  /** Provides these queues to the importing module. */
  static registerQueue(...queues: readonly RegisterQueueOptions<Duration>[]): DynamicModule {
    return QueueModule.registerQueueAsync(...queues.map((queue) => ({ name: queue.name, useFactory: () => queue })));
  }

  /** Like `registerQueue`, with options from factories. */
  static registerQueueAsync(...queues: readonly AsyncQueueOptions[]): DynamicModule {
    return {
      module: QueueModule,
      imports: [QueueWorkersModule, ...queues.flatMap(({ imports = [] }) => imports)],
      providers: queues.map(queueProvider),
      exports: queues.map(({ name }) => getQueueToken(name)),
    };
  }
}

function queueProvider({
  name,
  imports: _imports,
  inject = [],
  useFactory,
  ...fixed
}: AsyncQueueOptions): FactoryProvider {
  checkFactory('registerQueueAsync', useFactory);
  return {
    provide: getQueueToken(name),
    inject: [QueueRegistry, ...inject],
    useFactory: async (registry: QueueRegistry, ...injected: unknown[]) =>
      registry.register({ ...fixed, ...(await useFactory(...injected)), name }),
  };
}

function checkFactory(call: string, useFactory: unknown): void {
  if (typeof useFactory !== 'function')
    throw new InvalidOptionError(`${call} needs useFactory; to get the options from a class, name it in inject`);
}

/** Nest shuts global modules down last, so the hooks of other modules can still add jobs. */
class QueueRegistryModule {}
Global()(QueueRegistryModule);
Module({
  providers: [
    {
      provide: QueueRegistry,
      inject: [ModulesContainer, { token: rootOptionsToken, optional: true }],
      useFactory: createRegistry,
    },
    { provide: Client, inject: [QueueRegistry], useFactory: ({ client }: QueueRegistry) => client },
    { provide: NODE_REF, inject: [QueueRegistry], useFactory: ({ node }: QueueRegistry) => node },
  ],
  exports: [QueueRegistry, Client, NODE_REF],
})(QueueRegistryModule);

function createRegistry(
  modules: ModulesContainer,
  options: QueueModuleOptions<Duration> | undefined,
): Promise<QueueRegistry> {
  if ([...modules.values()].filter(({ providers }) => providers.has(rootOptionsToken)).length > 1)
    throw new InvalidOptionError(
      'QueueModule.forRoot is imported twice; keep one, and give the options that differ to registerQueue',
    );
  return QueueRegistry.open(options);
}

class QueueWorkersModule {}
Module({
  imports: [QueueRegistryModule],
  providers: [
    { provide: ProcessorRunner, inject: [ModulesContainer, ModuleRef, QueueRegistry], useFactory: createRunner },
  ],
})(QueueWorkersModule);

/**
 * Nest initializes modules by falling distance from the root module, and destroys them in the opposite order. At its natural distance,
 * this module would run jobs before a database has connected in `onModuleInit`, and after it has closed in `onModuleDestroy`.
 */
function createRunner(modules: ModulesContainer, moduleRef: ModuleRef, registry: QueueRegistry): ProcessorRunner {
  for (const module of modules.values()) if (module.metatype === QueueWorkersModule) module.distance = -1;
  return new ProcessorRunner(modules, moduleRef, registry);
}
