name: Set up
description: Node, and the micromamba with which the tests install a control plane
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 24
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
