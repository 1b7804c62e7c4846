name: Publish
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  publish:
    needs: ci
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: npm
    permissions:
      contents: read
      id-token: write # npm's trusted publishing, and the provenance
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # No cache here, because other workflows can write it.
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm run release -- --publish --skip-tests
        env:
          NPM_CONFIG_PROVENANCE: true
