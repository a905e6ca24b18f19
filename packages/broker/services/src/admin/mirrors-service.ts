import { ErrorCode, messageOf } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import { mirrorCoordinator } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ListMirrorsResponse } from '@ottla/rpc';
import type { MirrorCalls } from '../mirror-calls.ts';
import type { Mirroring } from '../mirroring.ts';
import type { ServiceContext } from '../service-context.ts';

interface MirrorsContext extends ServiceContext<'metadata' | 'admission'> {
  readonly mirroring: () => Promise<Mirroring>;
}

/** Authorizes and forwards the requests about mirrors, which continuously copy topics from another cluster. */
export class MirrorsService {
  readonly #context: MirrorsContext;

  constructor(context: MirrorsContext) {
    this.#context = context;
  }

  /** Lists the mirrors without loading the mirroring code, because `ottla doctor` and the console ask every cluster for them. */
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

  /**
   * Forwards a request. All but `describe` need `alter`: a mirror creates ACLs, and even a check connects to an address of the caller's.
   */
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
