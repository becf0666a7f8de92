# SPDX-License-Identifier: BSD-3-Clause
# Continuous integration on GitHub. The job runs .ci/run, so that it calls the same targets as any
# other CI system. "make lint LINT=workflow" checks this file with actionlint.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    # The tests need root. Use only runners that are discarded after each job.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # The tests create namespaces, cgroups and loop devices.
      options: --privileged --init --cgroupns=host
      volumes:
        - /dev:/dev
        # The tests keep overlay layers in /tmp, which must not be on an overlay itself.
        - /tmp:/tmp
    steps:
      - name: Install git and make
        run: |
          apt-get update
          apt-get install -y ca-certificates git make
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - name: Run the demo, the linters and the tests
        run: .ci/run
      - name: Pack the logs of failed tests, including those that passed when run again
        if: always()
        run: find /tmp -maxdepth 1 -name 'qdisk-failed.*' -exec tar -czf logs.tar.gz {} +
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: logs
          path: logs.tar.gz
          if-no-files-found: ignore
