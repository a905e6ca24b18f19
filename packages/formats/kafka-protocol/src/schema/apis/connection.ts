import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for versions, logins and telemetry. `../notation.ts` explains the lines of their fields. */
export const connectionApis: readonly ApiSchema[] = [
  {
    key: 17,
    name: 'SaslHandshake',
    versions: '0-1',
    flexible: 'none',
    request: `
      mechanism string 0+
    `,
    response: `
      errorCode int16 0+
      mechanisms []string 0+
    `,
  },
  {
    key: 18,
    name: 'ApiVersions',
    versions: '0-5',
    flexible: '3+',
    request: `
      clientSoftwareName string 3+ ignorable
      clientSoftwareVersion string 3+ ignorable
      clusterId string? 5+ = null ignorable
      nodeId int32 5+ = -1 ignorable
    `,
    response: `
      errorCode int16 0+
      apiKeys []ApiVersion 0+
        apiKey int16 0+
        minVersion int16 0+
        maxVersion int16 0+
      throttleTimeMs int32 1+ ignorable
      supportedFeatures []SupportedFeatureKey 3+ tag 0 ignorable
        name string 3+
        minVersion int16 3+
        maxVersion int16 3+
      finalizedFeaturesEpoch int64 3+ = -1 tag 1 ignorable
      finalizedFeatures []FinalizedFeatureKey 3+ tag 2 ignorable
        name string 3+
        maxVersionLevel int16 3+
        minVersionLevel int16 3+
      zkMigrationReady bool 3+ = false tag 3 ignorable
    `,
  },
  {
    key: 36,
    name: 'SaslAuthenticate',
    versions: '0-2',
    flexible: '2+',
    request: `
      authBytes bytes 0+
    `,
    response: `
      errorCode int16 0+
      errorMessage string? 0+
      authBytes bytes 0+
      sessionLifetimeMs int64 1+ = 0 ignorable
    `,
  },
  {
    key: 71,
    name: 'GetTelemetrySubscriptions',
    versions: '0',
    flexible: '0+',
    request: `
      clientInstanceId uuid 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      clientInstanceId uuid 0+
      subscriptionId int32 0+
      acceptedCompressionTypes []int8 0+
      pushIntervalMs int32 0+
      telemetryMaxBytes int32 0+
      deltaTemporality bool 0+
      requestedMetrics []string 0+
    `,
  },
  {
    key: 72,
    name: 'PushTelemetry',
    versions: '0',
    flexible: '0+',
    request: `
      clientInstanceId uuid 0+
      subscriptionId int32 0+
      terminating bool 0+
      compressionType int8 0+
      metrics bytes 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
    `,
  },
];
