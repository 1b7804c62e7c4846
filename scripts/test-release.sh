#!/bin/sh
# `npm run test:release -- [PART [ARGUMENTS…]]` runs the tests that are too slow for CI: one part, or all.
set -u

part() {
  name=$1
  shift
  case $name in
    starts) vitest run --project=starts --reporter=verbose "$@" ;;
    repeats) node scripts/verify.mjs repeats "$@" ;;
    sizes) vitest run --project=sizes "$@" ;;
    versions) node e2e/kubernetes-versions/main.ts "$@" ;;
    *)
      echo 'usage: npm run test:release -- [starts|repeats|sizes|versions [ARGUMENTS…]]' >&2
      return 2
      ;;
  esac
}

if [ $# != 0 ]; then
  part "$@"
  exit
fi
status=0
for name in starts repeats sizes versions; do part "$name" || status=1; done
exit "$status"
