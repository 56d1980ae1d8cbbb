name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  readme:
    name: README on ${{ matrix.os }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        working-directory: My Projects/balsa
    steps:
      - run: git config --global core.autocrlf true
        working-directory: .
      - uses: actions/checkout@v5
        with:
          path: My Projects/balsa
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Put the wrapper's Maven on the PATH
        run: echo "$(./mvnw -B --version | sed -n 's/^Maven home. //p')/bin" >> "$GITHUB_PATH"
      - run: mvn -B -q -DskipTests install
      - run: mvn -B -ntp verify

  test:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        # A change gets .ci/run. The nightly run and a manual one get each part, on a machine of its own.
        command: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') && '[".ci/run"]'
          || '[".ci/part --all core", ".ci/part --all store", ".ci/part --all cluster", ".ci/part --all programs"]') }}
    runs-on: ubuntu-24.04
    # .ci/install needs Debian. Network cuts and full disks need a privileged root.
    container:
      image: debian:13
      options: --privileged --init
    # docs/develop.md has the usual times.
    timeout-minutes: 120
    env:
      LANG: C.UTF-8
      HOME: /root # The tests look for the S3 servers below Java's user.home.
    steps:
      - name: Install tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git iproute2 openssl procps python3 strace tzdata unzip
      - name: Install micromamba, with which .ci/install gets programs from conda-forge
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The released commits.
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Put the wrapper's Maven on the PATH
        run: echo "$(./mvnw -B --version | sed -n 's/^Maven home. //p')/bin" >> "$GITHUB_PATH"
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            target/*-reports
            target/suites
            target/cluster/**/*.log
