# SPDX-License-Identifier: BSD-3-Clause
# For a version tag, builds the Debian packages and attaches them to the release on GitHub, with the
# source archive and the checksums. "make lint LINT=workflow" checks this file with actionlint.
name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

jobs:
  packages:
    strategy:
      matrix:
        debian: [12, 13]
        # These runners are amd64 and arm64.
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    container: debian:${{ matrix.debian }}
    steps:
      - name: Install git and make
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates git make
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Build the packages and run the unit tests
        run: make deb
      - uses: actions/upload-artifact@v4
        with:
          name: debian${{ matrix.debian }}-${{ matrix.runner }}
          path: build/deb/*.deb
          if-no-files-found: error

  publish:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          path: build/packages
      - name: Collect the files and their checksums
        run: make release-files TAG="$GITHUB_REF_NAME"
      - name: Attach them to the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release view "$GITHUB_REF_NAME" >/dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file qdiskd/NEWS
          gh release upload "$GITHUB_REF_NAME" build/release/*
