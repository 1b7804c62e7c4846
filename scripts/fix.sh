#!/bin/sh
# `npm run fix`: regenerates code and reference pages, repairs lint, and formats.
set -eu

buf format -w proto
buf generate
for generator in error-reference warning-reference option-reference command-reference builder-reference api-report; do
  node "scripts/docs/$generator.ts" --write
done
vitest run metric-reference --update
oxlint --type-aware --fix
biome format --write .
