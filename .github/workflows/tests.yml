# Calls the targets that a contributor calls. actionlint accepts this file, but it has not run yet,
# and nothing has been tested on macOS or Windows: see docs/installing.md.
name: Tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash # on Windows, that of Git

jobs:
  make:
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
