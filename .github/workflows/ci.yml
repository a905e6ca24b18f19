# Runs the short tier for each change, and the full tier each week or on request. `.ci/run` installs and decides everything else.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '0 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # The suites need Debian and root: they mount volumes, and start a Docker engine, whose files cannot lie on an overlay.
    container:
      image: node:20-bookworm
      options: --privileged --init
      volumes: [/tmp]
    steps:
      - uses: actions/checkout@v4
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Short tier
        if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
      - name: Full tier
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/run --full
