name: Set up
description: Node, and the micromamba with which the tests install a control plane
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version: 24
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
