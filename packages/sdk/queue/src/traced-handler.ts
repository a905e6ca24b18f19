import { type ClientOptions, Tracing } from '@ottla/client-core';
import type { HeldJob } from './held-job.ts';
import type { JobHandler } from './job.ts';

interface Handling {
  readonly client: ClientOptions;
  readonly topic: { readonly name: string };
  readonly group: string;
  readonly handler: JobHandler<unknown, unknown>;
}

/** With the option `openTelemetry`, each attempt has a span below the one that has added its job. */
export function tracedHandler({ client, topic, group, handler }: Handling): (job: HeldJob) => unknown {
  const tracing = Tracing.of(client, group);
  if (tracing === undefined) return handler;
  return (job) => {
    const { id, partition, offset, key, attempt, isLastAttempt } = job;
    const { value, headers = [] } = job.lock.record ?? {};
    const attributes = {
      'messaging.message.id': id,
      'ottla.queue.attempt': attempt,
      'ottla.queue.last_attempt': isLastAttempt,
    };
    const record = { topic: topic.name, partition, offset, key, value, headers };
    return tracing.startProcessing(record, attributes).run(() => handler(job));
  };
}
