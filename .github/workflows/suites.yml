# Runs suites of .ci/full, each shard in its own job. The gate and the nightly run call it.
name: Suites

on:
  workflow_call:
    inputs:
      base:
        description: Run only the suites that the changes since this commit affect. Without it, all suites run.
        type: string
        default: ''

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # --changed needs the merge base
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          suites=$(.ci/full --list ${BASE:+--changed "$BASE"} | jq -Rnc '[inputs]')
          echo "suites=$suites" >>"$GITHUB_OUTPUT"
        env:
          BASE: ${{ inputs.base }}

  suite:
    needs: list
    if: needs.list.outputs.suites != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - if: startsWith(matrix.suite, 'kube')
        uses: mamba-org/setup-micromamba@v2
      - name: Run the suite as root, for network namespaces and mounts
        run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/full "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: reports-${{ matrix.suite }}
          path: |
            target/suites
            **/target/*-reports
            integration-tests/target/screenshots
