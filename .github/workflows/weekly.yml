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
          - lab -- sim runtime --real --runs 100 --seed $K8SOP_TEST_SEED
          - lab -- sim runtime --kinds --runs 2000
          - lab -- sim runtime --namespaces --runs 500 --seed $K8SOP_TEST_SEED
          - lab -- sim runtime --lists --runs 500 --seed $K8SOP_TEST_SEED
          - lab -- sim runtime --calls --runs 2000 --seed $K8SOP_TEST_SEED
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
          - test:release -- repeats
          - test:release -- sizes
          - test:release -- starts
          - test:release -- versions
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # tests of upgrades run earlier releases from the history
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: programs
      - name: Allow the namespaces in which tests run control planes
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Draw a seed for the property tests and models
        run: echo "K8SOP_TEST_SEED=$((RANDOM * 32768 + RANDOM))" | tee -a "$GITHUB_ENV"
      - run: npm run ${{ matrix.script }}

  supported:
    name: the newest Kubernetes, minus ${{ matrix.age }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        age: [0, 1, 2] # upstream supports three minor versions
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # tests of upgrades run earlier releases from the history
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: programs
      - name: Allow the namespaces in which tests run control planes
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Download the official programs, and check their sums
        env:
          AGE: ${{ matrix.age }}
        shell: bash
        run: |
          get() { curl --fail --silent --show-error --location --retry 3 "https://dl.k8s.io/release/$1"; }
          newest=$(get stable.txt | cut -d . -f 2)
          version=$(get "stable-1.$((newest - AGE)).txt")
          mkdir "$RUNNER_TEMP/kubernetes" && cd "$RUNNER_TEMP/kubernetes"
          for program in kube-apiserver kube-controller-manager; do
            get "$version/bin/linux/amd64/$program" >"$program"
            echo "$(get "$version/bin/linux/amd64/$program.sha256")  $program" | sha256sum --check
            chmod +x "$program"
          done
      - run: npm run test:release -- versions "$RUNNER_TEMP/kubernetes"
      - if: ${{ !cancelled() }}
        run: K8SOP_TEST_KUBERNETES="$RUNNER_TEMP/kubernetes" sh .ci/run test:e2e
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
