import type { ApiSchema } from '../notation.ts';

/** Kafka's APIs for ACLs, delegation tokens and credentials. `../notation.ts` explains the lines of their fields. */
export const securityApis: readonly ApiSchema[] = [
  {
    key: 29,
    name: 'DescribeAcls',
    versions: '1-3',
    flexible: '2+',
    request: `
      resourceTypeFilter int8 0+
      resourceNameFilter string? 0+
      patternTypeFilter int8 1+ = 3
      principalFilter string? 0+
      hostFilter string? 0+
      operation int8 0+
      permissionType int8 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+
      resources []DescribeAclsResource 0+
        resourceType int8 0+
        resourceName string 0+
        patternType int8 1+ = 3
        acls []AclDescription 0+
          principal string 0+
          host string 0+
          operation int8 0+
          permissionType int8 0+
    `,
  },
  {
    key: 30,
    name: 'CreateAcls',
    versions: '1-3',
    flexible: '2+',
    request: `
      creations []AclCreation 0+
        resourceType int8 0+
        resourceName string 0+
        resourcePatternType int8 1+ = 3
        principal string 0+
        host string 0+
        operation int8 0+
        permissionType int8 0+
    `,
    response: `
      throttleTimeMs int32 0+
      results []AclCreationResult 0+
        errorCode int16 0+
        errorMessage string? 0+
    `,
  },
  {
    key: 31,
    name: 'DeleteAcls',
    versions: '1-3',
    flexible: '2+',
    request: `
      filters []DeleteAclsFilter 0+
        resourceTypeFilter int8 0+
        resourceNameFilter string? 0+
        patternTypeFilter int8 1+ = 3
        principalFilter string? 0+
        hostFilter string? 0+
        operation int8 0+
        permissionType int8 0+
    `,
    response: `
      throttleTimeMs int32 0+
      filterResults []DeleteAclsFilterResult 0+
        errorCode int16 0+
        errorMessage string? 0+
        matchingAcls []DeleteAclsMatchingAcl 0+
          errorCode int16 0+
          errorMessage string? 0+
          resourceType int8 0+
          resourceName string 0+
          patternType int8 1+ = 3
          principal string 0+
          host string 0+
          operation int8 0+
          permissionType int8 0+
    `,
  },
  {
    key: 38,
    name: 'CreateDelegationToken',
    versions: '1-3',
    flexible: '2+',
    request: `
      ownerPrincipalType string? 3+
      ownerPrincipalName string? 3+
      renewers []CreatableRenewers 0+
        principalType string 0+
        principalName string 0+
      maxLifetimeMs int64 0+ clamp
    `,
    response: `
      errorCode int16 0+
      principalType string 0+
      principalName string 0+
      tokenRequesterPrincipalType string 3+
      tokenRequesterPrincipalName string 3+
      issueTimestampMs int64 0+ clamp
      expiryTimestampMs int64 0+ clamp
      maxTimestampMs int64 0+ clamp
      tokenId string 0+
      hmac bytes 0+
      throttleTimeMs int32 0+
    `,
  },
  {
    key: 39,
    name: 'RenewDelegationToken',
    versions: '1-2',
    flexible: '2+',
    request: `
      hmac bytes 0+
      renewPeriodMs int64 0+ clamp
    `,
    response: `
      errorCode int16 0+
      expiryTimestampMs int64 0+ clamp
      throttleTimeMs int32 0+
    `,
  },
  {
    key: 40,
    name: 'ExpireDelegationToken',
    versions: '1-2',
    flexible: '2+',
    request: `
      hmac bytes 0+
      expiryTimePeriodMs int64 0+ clamp
    `,
    response: `
      errorCode int16 0+
      expiryTimestampMs int64 0+ clamp
      throttleTimeMs int32 0+
    `,
  },
  {
    key: 41,
    name: 'DescribeDelegationToken',
    versions: '1-3',
    flexible: '2+',
    request: `
      owners []DescribeDelegationTokenOwner? 0+
        principalType string 0+
        principalName string 0+
    `,
    response: `
      errorCode int16 0+
      tokens []DescribedDelegationToken 0+
        principalType string 0+
        principalName string 0+
        tokenRequesterPrincipalType string 3+
        tokenRequesterPrincipalName string 3+
        issueTimestamp int64 0+ clamp
        expiryTimestamp int64 0+ clamp
        maxTimestamp int64 0+ clamp
        tokenId string 0+
        hmac bytes 0+
        renewers []DescribedDelegationTokenRenewer 0+
          principalType string 0+
          principalName string 0+
      throttleTimeMs int32 0+
    `,
  },
  {
    key: 50,
    name: 'DescribeUserScramCredentials',
    versions: '0',
    flexible: '0+',
    request: `
      users []UserName? 0+
        name string 0+
    `,
    response: `
      throttleTimeMs int32 0+
      errorCode int16 0+
      errorMessage string? 0+
      results []DescribeUserScramCredentialsResult 0+
        user string 0+
        errorCode int16 0+
        errorMessage string? 0+
        credentialInfos []CredentialInfo 0+
          mechanism int8 0+
          iterations int32 0+
    `,
  },
  {
    key: 51,
    name: 'AlterUserScramCredentials',
    versions: '0',
    flexible: '0+',
    request: `
      deletions []ScramCredentialDeletion 0+
        name string 0+
        mechanism int8 0+
      upsertions []ScramCredentialUpsertion 0+
        name string 0+
        mechanism int8 0+
        iterations int32 0+
        salt bytes 0+
        saltedPassword bytes 0+
    `,
    response: `
      throttleTimeMs int32 0+
      results []AlterUserScramCredentialsResult 0+
        user string 0+
        errorCode int16 0+
        errorMessage string? 0+
    `,
  },
];
