/** The declaration of the HTTP sink. */
import { defineSink, type SinkConnector } from '@ottla/connect';
import { failAfterCommit } from '../fail-after-commit.ts';
import { problemsOf, settings } from './settings.ts';

const className = 'io.confluent.connect.http.HttpSinkConnector';

export const httpSink: SinkConnector = defineSink({
  name: 'http-sink',
  doc: 'Sends the values of records to a URL, in order and at least once. It repeats a request after a timeout or a status 408, 429 or 5xx, and obeys `Retry-After`, also after a restart of the task in the same process. It splits a refused batch to find the bad records.',
  classNames: [className],
  presets: { [className]: { 'batch.max.size': '1', 'request.body.format': 'string' } },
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
  check: async (config, context) => (await import('./request.ts')).checkServer(config, context),
  start: async (config, context) => failAfterCommit(new (await import('./http-sink.ts')).HttpSink(config, context)),
});
