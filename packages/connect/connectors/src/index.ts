/** Connectors for files, MongoDB, S3 and HTTP. */
import type { Plugin } from '@ottla/connect';
import { directorySource, fileSink, fileSource } from './files/connectors.ts';
import { httpSink } from './http/connector.ts';
import { mongodbSink, mongodbSource } from './mongodb/connectors.ts';
import { s3Sink } from './s3/connector.ts';

export const connectorPlugins: readonly Plugin[] = [
  fileSource,
  directorySource,
  fileSink,
  s3Sink,
  httpSink,
  mongodbSource,
  mongodbSink,
];
