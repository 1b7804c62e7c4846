name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: ${{ matrix.tier }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        tier:
          - test
          - test:integration
          - test:e2e
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # tests of upgrades run earlier releases from the history
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: ${{ matrix.tier == 'test:e2e' && 'programs' || 'packages' }}
      - name: Allow the namespaces in which tests run control planes and small disks
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: sh .ci/run ${{ matrix.tier }}

  docs:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - run: npm run docs
