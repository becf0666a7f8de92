# SPDX-License-Identifier: BSD-3-Clause
name: Toolchain
description: Installs micromamba and the reference compiler in a Debian container.

runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
    - name: Install GCC
      shell: sh
      run: |
        .github/actions/toolchain/install-gcc
        make lint LINT=compiler
