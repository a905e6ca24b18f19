/** The settings of the routes on the HTTP port. */
import type { EnumSetting, ListSetting } from '@ottla/base';

export interface HttpSettingDeclarations {
  readonly httpApi: EnumSetting<'auto' | 'on' | 'off'>;
  readonly httpAllowedHosts: ListSetting;
}

export const httpSettings: HttpSettingDeclarations = {
  httpApi: {
    name: 'http.api',
    documentation:
      'Whether the HTTP port serves the Schema Registry and the REST API. `auto`: only if it listens on loopback or requires logins, because the port is often open to monitoring.',
    kind: 'enum',
    default: 'auto',
    allowed: ['auto', 'on', 'off'],
    applies: 'restart',
  },
  httpAllowedHosts: {
    name: 'http.allowed.hosts',
    documentation:
      'Further names by which clients without a login may reach the Schema Registry and the REST API; `*` allows all. Addresses, `localhost` and the advertised names always work; beyond loopback also names without a dot and those of Kubernetes Services. Other names are refused, because a web page could point them at the node.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
};
