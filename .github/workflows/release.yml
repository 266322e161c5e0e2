# Publishes a release for a tag. A run by hand does everything but publish.
# The build steps are targets of the Makefile, so that they can be tried on any machine.
name: release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  slow:
    uses: ./.github/workflows/slow.yml

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      # The newest cargo-audit may need a newer Rust than the one that we pin.
      - run: cargo +stable install --locked cargo-audit
      # A vulnerability stops the release. An unmaintained or unsound crate is only a warning.
      - run: cargo +stable audit

  build:
    strategy:
      matrix:
        # Programs run only on systems that are at least as new as the one that has built them.
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - run: make dist ENGINE=docker
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
      - uses: mamba-org/setup-micromamba@v3
      - run: make image-test ENGINE=docker
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: target/dist

  publish:
    needs: [ci, slow, audit, build]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: cat ./*.sha256 | sha256sum --check
      - run: gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
