# Runs the README's two commands and the tarball on real machines of the systems that the full tier emulates or leaves out.
# Each job has a fresh clone with Git's default settings, in a path with a space.
name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  check:
    name: ${{ matrix.check }} on ${{ matrix.system }}
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest, ubuntu-24.04-arm]
        check: [start, test, tarball]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
        working-directory: my clone
    steps:
      - uses: actions/checkout@v7
        with:
          path: my clone
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # The runner ends the node with the job.
      - if: matrix.check == 'start'
        run: |
          npm start >../start.log 2>&1 &
          trap 'cat ../start.log' EXIT
          until curl --silent --fail http://127.0.0.1:9095/readyz; do kill -0 $!; sleep 2; done
          node packages/programs/cli/bin/ottla.js topic create orders
      - if: matrix.check == 'test'
        run: npm test
      - if: matrix.check == 'tarball'
        run: npm run e2e platforms/native
        env:
          OTTLA_E2E_STRICT: '1'
