import type { MetadataDelta } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import type { Mirroring } from '@ottla/services';
import type { MirrorContext } from './context.ts';
import { Copying } from './copy/copying.ts';

/** All of mirroring on one node. */
export class NodeMirroring implements Mirroring {
  readonly copying: Copying;

  constructor(context: MirrorContext) {
    this.copying = new Copying(context);
  }

  start(): void {
    this.copying.start();
  }

  follow(delta: MetadataDelta): void {
    this.copying.follow(delta);
  }

  roleChanged(partition: Partition): void {
    this.copying.roleChanged(partition);
  }

  close(): void {
    this.copying.close();
  }
}
