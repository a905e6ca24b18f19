import type { Admission } from '@ottla/admission';
import { ErrorCode, messageOf } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import { type MetadataAccess, mirrorCoordinator } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ListMirrorsResponse } from '@ottla/rpc';
import type { MirrorCalls } from '../mirror-calls.ts';
import type { Mirroring } from '../mirroring.ts';

interface MirrorsContext {
  readonly metadata: MetadataAccess;
  readonly admission: Admission;
  readonly mirroring: () => Promise<Mirroring>;
}

/** Authorizes the requests about mirrors. */
export class MirrorsService {
  readonly #context: MirrorsContext;

  constructor(context: MirrorsContext) {
    this.#context = context;
  }

  /** `ottla doctor` and the console ask every cluster for its mirrors, so this does not load mirroring. */
  async list(caller: Caller): Promise<Submitted<ListMirrorsResponse>> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'describe', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    const image = metadata.image();
    return {
      ok: true,
      reply: { names: [...image.links.keys()].sort(), coordinatorId: mirrorCoordinator(image) ?? -1 },
    };
  }

  /** A mirror creates ACLs, and even a check makes the broker connect to an address of the caller's choice. So both need `alter`. */
  async call<Kind extends keyof MirrorCalls>(
    caller: Caller,
    kind: Kind,
    request: MirrorCalls[Kind]['request'],
  ): Promise<Submitted<MirrorCalls[Kind]['response']>> {
    const { admission, mirroring } = this.#context;
    const refusal = admission.refusal(caller, kind === 'describe' ? 'describe' : 'alter', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    try {
      const { admin } = await mirroring();
      return await admin.call(kind, request, (fields) => admission.audit.changed(caller, `mirror.${kind}`, fields));
    } catch (error) {
      return failure(ErrorCode.UNKNOWN_SERVER_ERROR, messageOf(error));
    }
  }
}
