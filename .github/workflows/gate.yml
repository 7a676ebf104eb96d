name: Gate

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/toolchain
      - name: Install the tools that the runner lacks
        run: |
          sudo bash -c 'source .ci/common.sh && install_tools promtool shellcheck'
          go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.7
          echo "$(go env GOPATH)/bin" >>"$GITHUB_PATH"
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v5
        with:
          name: reports-gate
          path: '**/target/*-reports'

  suites:
    if: github.event_name == 'pull_request'
    uses: ./.github/workflows/suites.yml
    with:
      base: ${{ github.event.pull_request.base.sha }}
