/** What a node does for the live readers in the process of its HTTP routes: it checks their rights, and has their metrics. */
import { firstLife, type Metrics } from '@ottla/base';
import type { Broker, Caller } from '@ottla/broker';
import type { NodeAccess, ReadRefusal, TopicAccess } from '@ottla/http';
import { lifeOf, type MetadataAccess, type TopicConfig, topicByName } from '@ottla/metadata-core';

export function topicAccessOf(
  broker: Broker,
  metadata: Pick<MetadataAccess, 'image' | 'caughtUp'>,
  configOf: (topic: string) => TopicConfig,
): NodeAccess['topicAccess'] {
  const accessNow = (topic: string, callers: readonly Caller[]): TopicAccess => {
    const state = topicByName(metadata.image(), topic);
    return {
      topicId: state?.id ?? '',
      life: state === undefined ? firstLife('') : lifeOf(state),
      partitionCount: state?.partitions.length ?? 0,
      hasKeyIndex: state !== undefined && configOf(topic).keyIndexEnable,
      refusals: callers.map((caller) => refusalOf(broker, caller, topic)),
    };
  };
  return async (topic, callers, confirmsRefusal) => {
    const access = accessNow(topic, callers);
    if (!confirmsRefusal || (access.hasKeyIndex && access.refusals.every((refusal) => refusal === undefined)))
      return access;
    if (await metadata.caughtUp()) return accessNow(topic, callers);
    return {
      ...access,
      refusals: callers.map(() => unavailable('this node cannot reach the metadata leader; try again')),
    };
  };
}

const unavailable = (message: string): ReadRefusal => ({ status: 503, code: 'UNAVAILABLE', message });

/** The messages reach web pages, so they do not name the user. The audit log does. */
function refusalOf({ admission, services }: Broker, caller: Caller, topic: string): ReadRefusal | undefined {
  const { openCalls, authenticator } = admission;
  if (openCalls.refusal !== undefined) return unavailable(openCalls.refusal.message);
  const ended = authenticator.endOf(caller.principal);
  if (ended !== undefined) return { status: 401, code: 'LOGIN_FAILED', message: ended.message };
  if (services.fetch.readRefusal(caller, topic) === undefined) return undefined;
  const message = `the user, or the issuer of the token, lacks the right "read" on topic ${topic}; an administrator grants it with "ottla acl grant"`;
  return { status: 403, code: 'TOPIC_AUTHORIZATION_FAILED', message };
}

/** Declares the metrics of live readers. Returns the function that updates them. */
export function declareLiveMetrics(metrics: Metrics): NodeAccess['reportLive'] {
  const readers = metrics.gauge({ name: 'ottla_live_readers', help: 'Readers that follow a key over HTTP.' });
  const topics = metrics.gauge({
    name: 'ottla_live_topics',
    help: 'Topics that this node reads for its live readers. Each topic is read once, however many readers it has.',
  });
  const cutOffs = metrics.counter({
    name: 'ottla_live_cutoffs_total',
    help: 'Live readers that the node has disconnected, by reason: slow (the reader stopped reading), memory (too many events were buffered), expired (its token expired), or failure.',
    labels: ['reason'],
  });
  return (report) => {
    readers.set(report.readers);
    topics.set(report.topics);
    for (const reason of report.cutOffs) cutOffs.add(1, { reason });
  };
}
