name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suites:
    uses: ./.github/workflows/suites.yml

  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/soak
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: reports-soak
          path: '**/target/*-reports'
