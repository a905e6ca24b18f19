# Runs the short tier for each change, and the full tier each week or on request. Each part in .ci/parts.mjs is a job.
# The campaign on fresh seeds runs beside the full tier.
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

concurrency:
  group: ci-${{ github.event_name }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

env:
  FULL: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--full' || '' }}

jobs:
  parts:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: |
          names=$(.ci/run ${FULL:+"$FULL"} --names)
          echo "names=$names" >>"$GITHUB_OUTPUT"

  part:
    name: ${{ matrix.part }}
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 200
    # The suites need Debian and root: they mount volumes, and start a Docker engine, whose files cannot lie on an overlay.
    container:
      image: node:26-bookworm
      options: --privileged --init
      volumes: [/tmp]
    steps:
      - uses: actions/checkout@v7
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      # Debian's GCC is too old for the C standard of the suites.
      - run: |
          micromamba create -y -q -p /opt/gcc -c conda-forge gcc=16
          ln -s /opt/gcc/bin/gcc /usr/local/bin/cc
      - run: .ci/run ${FULL:+"$FULL"} --install-tier --only "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}-${{ github.run_attempt }}
          path: .cache/ci
          include-hidden-files: true

  # Its seeds are random, so `passed` does not depend on it.
  campaign:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm run campaign -- --minutes 120

  # The one check that a branch rule needs, whatever the parts are.
  passed:
    needs: part
    if: always()
    runs-on: ubuntu-latest
    steps:
      - run: test "$RESULT" = success
        env:
          RESULT: ${{ needs.part.result }}
