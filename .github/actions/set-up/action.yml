name: Set up
description: Node, the micromamba with which the tests install a control plane, and the downloads of earlier runs
inputs:
  cache:
    description: Jobs that download the same programs share a cache of this name
    default: packages
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 24
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
    - uses: actions/cache@v5
      with:
        path: |
          ~/.npm
          ~/.local/share/pnpm/store
          ~/micromamba/pkgs
        key: downloads-${{ inputs.cache }}-${{ hashFiles('pnpm-lock.yaml', 'e2e/harness/kubernetes-*.ts') }}
        restore-keys: downloads-${{ inputs.cache }}-
