# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

SHELL := /bin/bash
.DEFAULT_GOAL := help

# Ansible demands a UTF-8 locale; this one needs no installation.
export LC_ALL := C.UTF-8
export PATH := $(CURDIR)/.cache/venv/bin:$(PATH)
export PYTHONPATH := $(CURDIR)/tests:$(CURDIR)/.cache/collections
export ANSIBLE_COLLECTIONS_PATH := $(CURDIR)/.cache/collections
# Ansible keeps its files in the checkout, not in the home folder of the user.
export ANSIBLE_HOME := $(CURDIR)/.cache/ansible
# If Python may not keep compiled code, each process compiles everything again, and the tests take longer.
unexport PYTHONDONTWRITEBYTECODE
ARGS ?=
BENCH_ARGS ?=
CHAOS_ARGS ?=
CLIENTS_ARGS ?=
DOCUMENTATION ?=
ISSUES ?=
KILLED_ARGS ?=
PART ?=
REPOSITORY ?=
ROLLING_ARGS ?=
VERSION ?=

NOX := python -m nox --noxfile tests/tools/noxfile.py
# A linter uses one core, so make runs two at a time. The longest ones stand first.
# MAKE is named here because make -n would really run a recipe line that names it.
IN_PAIRS := $(MAKE) --jobs=2 --output-sync --keep-going --no-print-directory
OTHER_LINTERS := sanity lint artifact docs floor changelog licences
LINTERS := $(OTHER_LINTERS) types style
CI_LINTERS := sanity-ci lint floor changelog licences
STAGES := contract timed modules playbooks
SUITES := unit contract timed integration molecule
BY_PIP_ALONE := style types unit
# With UNIT=coverage, make test runs the same unit tests with the newest Python, and measures their coverage.
UNIT := unit

.PHONY: help
help:  ## Show this list
	@echo 'make TARGET: each one first does the set-up that it needs, in .cache/'
	@awk -F ':.*## ' '/^[a-z%$$()A-Z -]+:.*## / {printf "  %-12s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
	@echo '  one linter   $(LINTERS)'
	@echo '  one suite    $(SUITES)'
	@echo '               ARGS="-k name -x" goes to pytest, ARGS="test -s tls" to Molecule'

.PHONY: demo
demo: setup-run  ## Move a master of a real deployment on loopback, and watch it
	@python -m lab.demo $(ARGS)

.PHONY: lab
lab: setup-run  ## Start the same kind of deployment, and leave it running until Ctrl-C
	@python -m lab up $(ARGS)

.PHONY: quick
quick: setup-quick  ## Run ruff, shellcheck, mypy and the quick unit tests; needs nothing but pip
	@$(NOX) -s style types unit-quick

.PHONY: test
test: setup-test  ## Run ruff, mypy, the unit and contract tests, and the smoke tests on real servers; needs no root
	@$(NOX) -s style types $(UNIT) $(STAGES:=-smoke) molecule-smoke

.PHONY: test-ci
test-ci: setup  ## Run what CI runs after make test: the tests marked ci, ansible-lint and sanity
	@$(NOX) -s $(STAGES:=-ci); tests=$$?; $(IN_PAIRS) $(CI_LINTERS) && exit $$tests

.PHONY: test-rest
test-rest: setup  ## Run all linters and main tests that make test leaves out; takes about an hour
	@$(NOX) -s $(STAGES:=-rest) molecule-rest; tests=$$?; $(IN_PAIRS) $(OTHER_LINTERS) && exit $$tests

.PHONY: test-all
test-all: setup  ## Run all parts, one after the other; takes many hours
	@$(NOX) -t part

.PHONY: part
part: setup  ## Run one part of all tests; PART=roles, or without PART list them
	@$(if $(PART),$(NOX) -s $(PART:%=part-%) -- $(ARGS),python tests/tools/parts.py)

.PHONY: mutants
mutants: setup-quick  ## List the conditions of the safety rules that no unit test needs; ARGS=plugins/... for one file
	@python tests/tools/mutants.py $(ARGS)

.PHONY: linters
linters: setup  ## Run all linters in parallel
	@$(IN_PAIRS) $(LINTERS)

# These install no system package.
$(BY_PIP_ALONE): setup-quick
$(filter-out $(BY_PIP_ALONE),$(LINTERS) $(SUITES)) sanity-ci: setup

.PHONY: $(LINTERS) sanity-ci
$(LINTERS) sanity-ci:
	@$(NOX) -s $@

.PHONY: $(SUITES)
$(SUITES):
	@$(NOX) -s $@ -- $(ARGS)

.PHONY: coverage
coverage: setup  ## Show the lines and branches of module_utils and plugin_utils that no unit test reaches; fail below 95 %
	@$(NOX) -s coverage -- --cov-report=term-missing $(ARGS)

.PHONY: generate
generate: setup-quick  ## Write the files that are made from the code
	@python tests/tools/generate.py

.PHONY: bench
bench: setup  ## Measure the figures of docs/internals/benchmarks.md; BENCH_ARGS goes to the program
	@python -m bench $(BENCH_ARGS)

.PHONY: rolling
rolling: setup  ## Measure rolling maintenance of hosts under write load; ROLLING_ARGS goes to the program
	@python -m bench.rolling $(ROLLING_ARGS)

.PHONY: matrix
matrix: setup-matrix  ## Test with every supported ansible-core, Python and redis-py; ARGS="-t 2.16" or ARGS="-t ends" goes to nox
	@$(NOX) $(ARGS)

.PHONY: servers
servers: setup  ## Test with further versions of Redis and Valkey, from conda-forge; needs micromamba
	@$(NOX) -s servers

.PHONY: slow
slow: setup  ## Run the commands of the pages that take minutes: build the image for AWX, upgrade real packages
	@$(NOX) -s slow -- $(ARGS)

.PHONY: chaos
chaos: setup  ## Fire the faults of 300 seeds into real switchovers, then play the outages; with CHAOS_ARGS="--seeds 7" or --help only the former
	@python -m bench.chaos $(CHAOS_ARGS)
	@$(if $(CHAOS_ARGS),,python -m bench.outages)

.PHONY: outages
outages: setup  ## Play the outages of 150 seeds with and without recover; OUTAGES_ARGS="--seeds 7" goes to the program
	@python -m bench.outages $(OUTAGES_ARGS)

.PHONY: killed
killed: setup  ## The same as chaos with --kills: kill the module before and after each command; KILLED_ARGS goes to the program
	@python -m bench.chaos --kills $(KILLED_ARGS)

.PHONY: clients
clients: setup  ## Measure what client libraries see of a move; CLIENTS_ARGS goes to the program
	@python -m bench.clients $(CLIENTS_ARGS)

.PHONY: notes
notes: setup  ## Write the version and the release notes, without a commit or a tag; VERSION=2.0.0
	@python tests/tools/release.py "$(VERSION)" --notes-only

.PHONY: release
release: setup  ## Commit, tag and build a release, without publishing it; VERSION=2.0.0 REPOSITORY=https://...
	@python tests/tools/release.py "$(VERSION)" "$(REPOSITORY)" --issues="$(ISSUES)" --documentation="$(DOCUMENTATION)"

.PHONY: screenshots
screenshots: setup  ## Make pictures of the report on every kind of run, in .cache/screenshots, to look at
	@python -m lab.screenshots .cache/screenshots $(ARGS)

.PHONY: picture
picture: setup  ## Move a real master, and make the README's picture of its report anew; needs a quiet machine
	@python -m lab.screenshots --real docs/images/report.png

.PHONY: site
site: setup  ## Make the documentation site in .cache/site/html, without a network
	@python tests/tools/docs_site.py --external

.PHONY: setup
setup:  ## Make the private Python environment, or bring it up to date
	@tests/tools/setup.sh dev

.PHONY: pins
pins:  ## Install the newest tools that requirements/ allows, and pin them in constraints.txt; then run .ci/run
	@sed -i '/==/d' requirements/constraints.txt
	@rm -f .cache/venv/.made-at
	@tests/tools/setup.sh dev
	@python -m pip freeze --exclude ansible-core --exclude redis --exclude resolvelib --exclude setuptools >>requirements/constraints.txt

.PHONY: setup-run setup-quick setup-matrix setup-test
setup-run setup-quick setup-matrix setup-test:
	@tests/tools/setup.sh $(@:setup-%=%)

.PHONY: clean
clean:  ## Remove everything that set-up and the tools made
	rm -rf .cache .ansible tests/output
