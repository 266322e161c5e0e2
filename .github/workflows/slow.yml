# Runs the slow suites every week, each in a job of its own. A release calls it too.
name: slow
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read

jobs:
  suite:
    strategy:
      fail-fast: false
      matrix:
        target:
          [long, soak, mixed, mutants, browsers, deployment, notifiers, brokers, opensearch, s3, speech, vision, import, apps, encoders]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    # The container is that of ci.yml.
    container:
      image: rust:1.100-bookworm
      options: --privileged --init
    steps:
      # `make mixed` builds earlier commits.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update && apt-get install --no-remove -y espeak-ng
        if: matrix.target == 'speech'
      - run: make need-tests ${{ matrix.target }}
        env:
          VS_FORBID_SKIPS: "1"
