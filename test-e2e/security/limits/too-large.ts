/** Records and frames above the size limits. */

import { ApiKey } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import { frameOf, produceRequest, RawClient } from '../../support/raw-client.ts';
import { batchOf } from '../hostile/batches.ts';
import { type Load, refusedWithinMs } from './load.ts';

interface Produced {
  readonly responses: readonly {
    readonly partitionResponses: readonly { readonly errorCode: number; readonly errorMessage: string | null }[];
  }[];
}

const recordBytes = 5_000_000;
/** Above `socket.request.max.bytes`. */
const frameBytes = 120_000_000;

/** The client gets the size of its record and the limit. */
export const tooLarge: Load = {
  name: 'records and frames that are too large are refused with the limit',
  prepare: () => {
    const request = produceRequest('probe-0', batchOf(recordBytes));
    const produce = { key: ApiKey.Produce, version: 9, correlationId: 1 };
    const tooLong = frameOf(produce, produceRequest('probe-0', Buffer.alloc(frameBytes)));
    const metadata = frameOf({ key: ApiKey.Metadata, version: 9, correlationId: 1 }, { topics: [] });
    metadata.writeInt32BE(frameBytes);
    return Promise.resolve(async (stage) => {
      const response = await stage.admin.send<Produced>(ApiKey.Produce, 9, request);
      const { errorCode = 0, errorMessage = '' } = response.responses[0]?.partitionResponses[0] ?? {};
      console.log(`  a record of ${recordBytes} bytes: ${errorMessage}`);
      expect.soft(errorCode, 'the error of the record').toBe(10);
      expect.soft(errorMessage ?? '').toMatch(/has 50000\d\d bytes and max.message.bytes is 4000000/);
      const client = await RawClient.open(stage.node.ports.kafka);
      const frameResponse = await client.sendFrame<Produced>(ApiKey.Produce, 9, tooLong);
      const refused = frameResponse.responses[0]?.partitionResponses[0];
      console.log(`  a request with ${frameBytes} bytes of records: ${refused?.errorMessage}`);
      expect.soft(refused?.errorCode, 'the error of the request').toBe(10);
      expect.soft(refused?.errorMessage ?? '').toContain('socket.request.max.bytes');
      client.socket.write(metadata);
      const name = `a Metadata request of ${frameBytes} bytes`;
      await refusedWithinMs({ stage, client, name }, ['Metadata', 'hostile', 'socket.request.max.bytes']);
    });
  },
};
