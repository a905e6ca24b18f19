/** The real compression port satisfies its contract. */

import { compressionContract } from '@ottla/testing';
import { createNodeCompression } from '../../src/compression/node-compression.ts';

compressionContract(createNodeCompression);
