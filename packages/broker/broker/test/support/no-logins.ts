/** The parts of an `Admission` for logins, in a cluster without users. */

import type { AdmissionOptions } from '@ottla/admission';
import { type Platform, silentLogger } from '@ottla/base';
import { AuditLog, Authenticator, OpenCalls, Passwords } from '@ottla/login';
import { emptyImage } from '@ottla/metadata-core';
import { nodeHashing as hashing } from '@ottla/platform-node';
import { createSeededRandomness } from '@ottla/testing';

export function noLogins({
  clock,
  timers,
}: Pick<Platform, 'clock' | 'timers'>): Pick<AdmissionOptions, 'audit' | 'authenticator' | 'openCalls'> {
  const ports = { clock, timers, hashing, randomness: createSeededRandomness(1), logger: silentLogger };
  const audit = new AuditLog(ports, false);
  const authenticator = new Authenticator({
    ...ports,
    audit,
    passwords: new Passwords({ ...ports, metadata: { image: () => emptyImage, caughtUp: async () => true } }),
    settings: {
      mechanisms: [],
      adminPasswordFile: undefined,
      users: new Map(),
      issuers: [],
      sessionMsMax: Infinity,
      failureDelayMs: 0,
    },
    verifyToken: undefined,
    isSecured: false,
  });
  return { audit, authenticator, openCalls: new OpenCalls({ ...ports, endOf: (one) => authenticator.endOf(one) }) };
}
