#!/bin/sh
# `run.sh [--build] PROGRAM ARGUMENTS…` runs a program with this repository's Node and tools, which pnpm installs first.
# `--build` also builds the packages first.
set -eu

# A SIGTERM to npm does not reach the program, so long-running programs poll npm (e2e/harness/end-of-experiment.ts).
# The scripts of package.json start this file with `exec`, which makes npm its parent.
export K8SOP_PARENT="$PPID"

prepare='node scripts/require-node.mjs'
if [ "$1" = --build ]; then
  prepare='node scripts/turbo.mjs build'
  shift
fi

pnpm=$(node --print 'require("./package.json").packageManager')
exec npx --yes "$pnpm" exec sh -c "$prepare"' && exec "$@"' sh "$@"
