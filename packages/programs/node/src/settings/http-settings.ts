/** The settings of the routes on the HTTP port. */
import type { BooleanSetting, EnumSetting, ListSetting } from '@ottla/base';

export interface HttpSettingDeclarations {
  readonly httpApi: EnumSetting<'auto' | 'on' | 'off'>;
  readonly httpAllowedHosts: ListSetting;
  readonly httpConnectUrls: ListSetting;
  readonly httpTracePropagation: BooleanSetting;
}

export const httpSettings: HttpSettingDeclarations = {
  httpApi: {
    name: 'http.api',
    documentation:
      'Whether the HTTP port serves the Schema Registry, the REST API and the web console. `auto`: only if it listens on loopback or requires logins, because the port is often open to monitoring.',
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
  httpConnectUrls: {
    name: 'http.connect.urls',
    documentation:
      "The addresses of Connect workers, such as `http://127.0.0.1:8083`. The node forwards `/connect/…` to the first one that answers, with the caller's own login, so that the web console can show connectors.",
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  httpTracePropagation: {
    name: 'http.trace.propagation.enable',
    documentation:
      'Whether records that are written through the REST API get the headers `traceparent`, `tracestate` and `baggage` of their request, so that their consumers continue its trace.',
    kind: 'boolean',
    default: false,
    applies: 'restart',
  },
};
