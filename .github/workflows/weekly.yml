# SPDX-License-Identifier: BSD-3-Clause
# The test suites that do not fit into the 40 minutes of .ci/run. Each has a runner of its own, because
# many depend on timing. SOAK=fresh draws new seeds every week, and the other seeds are fixed.
# "make lint LINT=workflow" checks this file with actionlint.
name: Weekly

on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    strategy:
      fail-fast: false
      matrix:
        make:
          - check-all
          - check TESTS=mutants
          - lint ANALYZER_NODES=225000
          - lint LINT=memory
          - lint LINT=workflow
          - lint LINT=el9
          - bench BENCH=commands
          - bench BENCH=cib
          - demo DEMO=failover
          - demo DEMO=wrong-plug
          - check-debian13
          - check-release
          - soak-vm
          - service SERVICE_KINDS=add CASES=all
          - service SERVICE_KINDS=add WORK=all
          - service SERVICE_KINDS=conf CASES=all
          - service SERVICE_KINDS=conf WORK=all
          - service SERVICE_KINDS=classic CASES=all
          - service SERVICE_KINDS=classic WORK=all
          - service CASES=workloads
          - service-debian13
          - soak SOAK=rounds ROUNDS=1
          - soak SOAK=everyday
          - soak SOAK=model
          - soak SOAK=sim
          - soak SOAK=fresh SECONDS=3600
          - soak SOAK=scheduler SEED=1
          - soak SOAK=unprivileged
          - soak SOAK=memory
          - soak SOAK=cman
          - soak SOAK=pairs SEED=1
          - soak SOAK=planned SEED=1
          - soak SOAK=upgrade
          - soak SOAK=reproducible
          - soak SOAK=sbuild
          - soak SOAK=unstable
          - soak SOAK=debian12
          - soak SOAK=installed12
          - soak SOAK=installed13
          - soak SOAK=tasks
          - soak SOAK=days SEED=1
          - soak SOAK=random SECONDS=1800 SEED=1
          - fuzz SEED=1
    env:
      # A test program that skips itself entirely is a failure.
      TESTS_STRICT: 1
      # So is a deadline that passes during a stall, which may have exposed a race.
      TESTS_NO_RERUN: 1
    # The tests need root. Use only runners that are discarded after each job.
    runs-on: ubuntu-24.04
    timeout-minutes: 360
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
      - name: Install the packages
        run: tests/lib/tools/packages.sh --all
      - name: Run the suite
        id: suite
        run: make ${{ matrix.make }}
        # Debian unstable can break a build without any commit, so that failure is only a warning.
        continue-on-error: ${{ matrix.make == 'soak SOAK=unstable' }}
      - name: Warn about a tolerated failure
        if: steps.suite.outcome == 'failure'
        run: echo '::warning::The build on Debian unstable has failed.'
      - name: Pack the logs of failed tests
        if: always()
        run: >-
          tar -czf logs.tar.gz --ignore-failed-read --exclude='*.img'
          /tmp/qdisk-failed.* /tmp/qdisk-lab.* build/service build/fuzz/found build/installed/*/*.log
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: logs-${{ strategy.job-index }}
          path: logs.tar.gz
          if-no-files-found: ignore
