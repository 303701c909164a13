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
    name: make ${{ matrix.run.target }}, Python ${{ matrix.run.python }}, ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest, windows-latest]
        run:
          - { target: test, python: "3.11" } # `check` includes it, but it answers sooner
          - { target: check, python: "3.11" }
          - { target: pythons, python: "3.11" }
          - { target: pythons, python: "3.12" }
          - { target: pythons, python: "3.13" }
          - { target: pythons, python: "3.14" }
          - { target: pythons, python: "3.15" }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.run.python }}
      - if: runner.os == 'Windows'
        run: choco install make --no-progress
      - run: make ${{ matrix.run.target }} PYTHON=python VERSIONS=${{ matrix.run.python }}

  slow:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    name: make slow
    runs-on: ubuntu-latest
    timeout-minutes: 360 # the most that a hosted runner allows
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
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
