# Calls the targets that a contributor calls. actionlint accepts this file, but it has not run yet,
# and nothing has been tested on macOS or Windows: see docs/installing.md.
name: Tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: "17 3 * * 0" # on Sundays

permissions:
  contents: read

defaults:
  run:
    shell: bash # on Windows, that of Git

jobs:
  make:
    if: github.event_name != 'schedule'
    name: make ${{ matrix.target }}, ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest, windows-latest]
        target: [test, check] # `check` includes `test`, which answers sooner
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - if: runner.os == 'Windows'
        run: choco install make --no-progress
      - run: make ${{ matrix.target }} PYTHON=python

  slow:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    name: make slow
    runs-on: ubuntu-latest
    timeout-minutes: 360 # the most that a hosted runner allows
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - uses: actions/setup-go@v6
        with:
          go-version: "1.21"
          cache: false
      - name: Install the programs without which tests skip
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends pandoc librsvg2-bin poppler-utils fonts-liberation \
            libreoffice-impress lmodern texlive-fonts-recommended texlive-latex-recommended texlive-xetex
          make .venv/.dev PYTHON=python
          .venv/bin/pip install --editable ".[go]"
      - run: make slow ARGS=-rfEs
