/** The declaration of the HTTP sink. */
import { defineSink, type SinkConnector } from '@ottla/connect';
import { failAfterCommit } from '../fail-after-commit.ts';
import { problemsOf, settings } from './settings.ts';

const className = 'io.confluent.connect.http.HttpSinkConnector';

export const httpSink: SinkConnector = defineSink({
  name: 'http-sink',
  doc: 'Sends record values to a URL, in order and at least once. For more speed, `max.in.flight.requests` limits the order to each key. It retries a request after a timeout or a 408, 429 or 5xx status. It honors `Retry-After`, even if the task restarts within the same process. If the server rejects a batch, the sink splits it to find the bad records.',
  classNames: [className],
  presets: {
    [className]: { 'batch.max.size': '1', 'request.body.format': 'string', 'behavior.on.null.values': 'ignore' },
  },
  settings,
  ignored: ['confluent.*', 'http.connect.timeout.ms', 'reporter.bootstrap.servers'],
  fixed: { 'retry.backoff.policy': ['EXPONENTIAL_WITH_JITTER'] },
  unsupported: {
    'reporter.*': 'Rejected records go to errors.deadletterqueue.topic.name.',
    'oauth2.*': 'Use auth.type BEARER with a token.',
    'https.ssl.*': 'Give the worker your certificate authority in NODE_EXTRA_CA_CERTS.',
    'regex.*': 'Change the records with a transform.',
  },
  validate: problemsOf,
  tombstoneAdvice: (config) =>
    config['behavior.on.null.values'] === undefined
      ? 'Set behavior.on.null.values to delete to send DELETE requests, or to ignore to accept the loss.'
      : undefined,
  check: async (config, context) => (await import('./request.ts')).checkServer(config, context),
  dryRun: async (config) => (await import('./http-sink.ts')).dryRunOf(config),
  start: async (config, context) => failAfterCommit(new (await import('./http-sink.ts')).HttpSink(config, context)),
});
