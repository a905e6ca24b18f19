import { type ClientOptions, type Duration, positionAttributes, Tracing } from '@ottla/client-core';
import { WorkVerdict } from '@ottla/rpc';
import type { HeldJob } from '../delivery/held-job.ts';

interface Handling {
  readonly client: ClientOptions<Duration>;
  readonly topic: { readonly name: string };
  readonly group: string;
  readonly handler: (job: HeldJob) => unknown;
}

/** With the option `openTelemetry`, each attempt has a span below the one that has added its job, and its outcome one below that. */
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
    const span = tracing.startProcessing(record, attributes);
    job.lock.startOutcomeSpan = (verdict) =>
      tracing.start(verdict === WorkVerdict.accept ? 'ack' : 'nack', {
        parent: span.context,
        topic: topic.name,
        attributes: { ...positionAttributes(record), ...attributes },
      });
    return span.run(() => handler(job));
  };
}
