name: Test

on:
  push:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      # Some tests need root for loop devices and network namespaces.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    env:
      DROVER_TEST_SOAK: "1"
    strategy:
      fail-fast: false
      matrix:
        # The projects of `npm run test:long`, side by side.
        project: [long, cluster-long, upgrade, workloads, faults, openstack]
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade test exports earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run --only ${{ matrix.project }}
      # The archives of `drover diagnose` are readable only by root.
      - if: failure()
        run: sudo find . -maxdepth 1 -name 'drover-*.tar.gz' -exec chmod a+r {} +
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: diagnostics-${{ matrix.project }}
          path: drover-*.tar.gz
          if-no-files-found: ignore
