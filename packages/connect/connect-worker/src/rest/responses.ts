/** The JSON of the REST API that the console reads. `npm run fix` copies this file to the console, so it must have no imports. */

export interface StateOf {
  readonly state: string;
  readonly worker_id: string | null;
  readonly version: string;
  readonly trace?: string | undefined;
  /** What the task cannot carry. Kafka Connect has no such field. */
  readonly warnings?: readonly string[] | undefined;
}

export interface ConnectorStatus {
  readonly name: string;
  readonly connector: StateOf;
  readonly tasks: readonly (StateOf & { readonly id: number })[];
  readonly type: string;
}

export interface ConnectorInfo {
  readonly name: string;
  readonly config: Readonly<Record<string, string>>;
  readonly tasks: readonly { readonly connector: string; readonly task: number }[];
  readonly type: string;
}

/** An entry of `GET /connectors?expand=status&expand=info`. A member is missing unless the request expands it. */
export interface ExpandedConnector {
  readonly status: ConnectorStatus;
  readonly info: ConnectorInfo;
}

/** By the name of the connector. */
export type ConnectorTopicLists = Readonly<Record<string, { readonly topics: readonly string[] }>>;

export interface ConnectorGroup {
  readonly group_id: string | null;
}

export interface PluginListing {
  readonly class: string;
  readonly type: string;
  readonly version: string;
  readonly doc: string | undefined;
}

export interface SettingDefinition {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly importance: string;
  readonly documentation: string;
  readonly group: string;
  readonly width: string;
  readonly display_name: string;
  readonly dependents: readonly string[];
  readonly order: number;
  readonly allowed: readonly string[] | undefined;
}

export interface ConnectErrorBody {
  readonly error_code: number;
  readonly message: string;
}
