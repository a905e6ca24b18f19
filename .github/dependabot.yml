version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /docs]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      compatible:
        update-types: [minor, patch]
        # We use its internals, so its update is reviewed alone.
        exclude-patterns: ['@grpc/grpc-js']
    ignore:
      # The types are those of the oldest supported Node.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ['*']
