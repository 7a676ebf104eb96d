name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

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
          persist-credentials: false
      - id: list
        run: echo "suites=$(.ci/full --list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  suite:
    needs: list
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
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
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

  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/soak
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: reports-soak
          path: '**/target/*-reports'
