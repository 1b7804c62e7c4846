name: Weekly

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    name: ${{ matrix.script }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        script:
          - lab -- sim raft --runs 2000
          - lab -- sim raft --runs 2000 --driver
          - lab -- sim raft --majority --runs 5000 --seed $K8SOP_TEST_SEED
          - lab -- sim raft --majority --runs 1000 --driver --seed $K8SOP_TEST_SEED
          - lab -- sim disks --runs 2000 --seed $K8SOP_TEST_SEED
          - lab -- sim runtime --runs 5000
          - lab -- sim runtime --kinds --runs 2000
          - lab -- sim writes --runs 500
          - lab -- sim writes --mutators --runs 500
          - lab -- sim history --real --seed $K8SOP_TEST_SEED
          - lab -- sim admission --runs 2000
          - lab -- sim versions --runs 2000
          - lab -- sim deploy --runs 1000
          - lab -- sim plan --runs 100
          - lab -- sim recovery
          - lab -- sim papers
          - lab -- mutants
          - test
          - test:integration
          - test:release -- sizes
          - test:release -- starts
          - test:release -- versions
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # tests of upgrades run earlier releases from the history
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - name: Allow the namespaces in which tests run control planes
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Draw a seed for the property tests and models
        run: echo "K8SOP_TEST_SEED=$((RANDOM * 32768 + RANDOM))" | tee -a "$GITHUB_ENV"
      - run: npm run ${{ matrix.script }}

  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      # The network faults need root. A late write that its writer has logged is a known limit, so the report decides, and not the exit code.
      - run: >
          sudo env "PATH=$PATH" npm run --silent lab -- chaos --rounds 100 --json | tail -n 1 |
          jq --exit-status --null-input 'input | debug | .failure == null and .overlaps == .flagged and .lostWrites == 0 and .clusters == 1'

  audit:
    name: audit the bundled libraries
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - run: npm run pack -- --all
      - run: micromamba create --yes --prefix "$RUNNER_TEMP/osv" --channel conda-forge osv-scanner
      - run: >
          "$RUNNER_TEMP/osv/bin/osv-scanner" scan source
          --lockfile dist/bundled.cdx.json
          --lockfile packages/operator/dist/bundled.cdx.json
          --lockfile packages/runtime/dist/parts/bundled.cdx.json
