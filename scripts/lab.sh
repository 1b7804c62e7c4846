#!/bin/sh
# `npm run lab -- NAME ARGUMENTS…` runs one of the long checks that e2e/README.md describes.
set -eu

name=${1-}
[ $# = 0 ] || shift
from_sources='node --conditions=@k8sop/source'
case $name in
  sim) command="$from_sources scripts/sim.ts" ;;
  chaos) command="$from_sources e2e/chaos/main.ts" ;;
  mutants) command='node packages/raft-core/mutants/main.ts' ;;
  fidelity) command="$from_sources e2e/fidelity/main.ts" ;;
  conformance) command="$from_sources e2e/fidelity/conformance.ts" ;;
  cluster-check) command='--build node e2e/cluster-check/main.ts' ;;
  coverage) command='--build vitest run --project=fast --project=integration* --coverage' ;;
  *)
    echo 'usage: npm run lab -- sim|chaos|mutants|fidelity|conformance|cluster-check|coverage [ARGUMENTS…]' >&2
    exit 2
    ;;
esac
set -f
# shellcheck disable=SC2086 # several words
exec sh scripts/run.sh $command "$@"
