import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for configs and quotas. `../notation.ts` explains the lines of their fields. */
export const configsApis: readonly ApiSchema[] = [
  {
    key: 32,
    name: 'DescribeConfigs',
    versions: '1-4',
    flexible: '4+',
    request: `
      resources []DescribeConfigsResource 0+
        resourceType int8 0+
        resourceName string 0+
        configurationKeys []string? 0+
      includeSynonyms bool 1+ = false
      includeDocumentation bool 3+ = false
    `,
    response: `
      throttleTimeMs int32 0+
      results []DescribeConfigsResult 0+
        errorCode int16 0+
        errorMessage string? 0+
        resourceType int8 0+
        resourceName string 0+
        configs []DescribeConfigsResourceResult 0+
          name string 0+
          value string? 0+
          readOnly bool 0+
          configSource int8 1+ = -1 ignorable
          isSensitive bool 0+
          synonyms []DescribeConfigsSynonym 1+ ignorable
            name string 1+
            value string?0+ 1+
            source int8 1+
          configType int8 3+ = 0 ignorable
          documentation string?0+ 3+ ignorable
    `,
  },
  {
    key: 33,
    name: 'AlterConfigs',
    versions: '0-2',
    flexible: '2+',
    request: `
      resources []AlterConfigsResource 0+
        resourceType int8 0+
        resourceName string 0+
        configs []AlterableConfig 0+
          name string 0+
          value string? 0+
      validateOnly bool 0+
    `,
    response: `
      throttleTimeMs int32 0+
      responses []AlterConfigsResourceResponse 0+
        errorCode int16 0+
        errorMessage string? 0+
        resourceType int8 0+
        resourceName string 0+
    `,
  },
  {
    key: 44,
    name: 'IncrementalAlterConfigs',
    versions: '0-1',
    flexible: '1+',
    request: `
      resources []AlterConfigsResource 0+
        resourceType int8 0+
        resourceName string 0+
        configs []AlterableConfig 0+
          name string 0+
          configOperation int8 0+
          value string? 0+
      validateOnly bool 0+
    `,
    response: `
      throttleTimeMs int32 0+
      responses []AlterConfigsResourceResponse 0+
        errorCode int16 0+
        errorMessage string? 0+
        resourceType int8 0+
        resourceName string 0+
    `,
  },
  {
    key: 48,
    name: 'DescribeClientQuotas',
    versions: '0-1',
    flexible: '1+',
    request: `
      components []ComponentData 0+
        entityType string 0+
        matchType int8 0+
        match string? 0+
      strict bool 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+
      entries []EntryData? 0+
        entity []EntityData 0+
          entityType string 0+
          entityName string? 0+
        values []ValueData 0+
          key string 0+
          value float64 0+
    `,
  },
  {
    key: 49,
    name: 'AlterClientQuotas',
    versions: '0-1',
    flexible: '1+',
    request: `
      entries []EntryData 0+
        entity []EntityData 0+
          entityType string 0+
          entityName string? 0+
        ops []OpData 0+
          key string 0+
          value float64 0+
          remove bool 0+
      validateOnly bool 0+
    `,
    response: `
      throttleTimeMs int32 0+
      entries []EntryData 0+
        errorCode int16 0+
        errorMessage string? 0+
        entity []EntityData 0+
          entityType string 0+
          entityName string? 0+
    `,
  },
  {
    key: 74,
    name: 'ListConfigResources',
    versions: '0-1',
    flexible: '0+',
    request: `
      resourceTypes []int8 1+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      configResources []ConfigResource 0+
        resourceName string 0+
        resourceType int8 1+ = 16 ignorable
    `,
  },
];
