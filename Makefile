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
OUTAGES_ARGS ?=
REPOSITORY ?=
VERSION ?=

NOX := python -m nox --noxfile tests/tools/noxfile.py
# A linter uses one core, so make runs two at a time. The longest ones stand first.
# MAKE is named here because make -n would really run a recipe line that names it.
IN_PAIRS := $(MAKE) --jobs=2 --output-sync --keep-going --no-print-directory
LINTERS := sanity lint artifact docs floor changelog licences types style
CI_LINTERS := sanity-ci lint floor changelog licences
STAGES := contract timed modules playbooks
# The scenarios often wait, so the linters and the unit tests run beside them. Such load would upset the other tests.
BESIDE := $(IN_PAIRS) $(addprefix linter-,molecule $(LINTERS) coverage)
RELEASE := python tests/tools/release.py "$(VERSION)" "$(REPOSITORY)" --issues="$(ISSUES)" --documentation="$(DOCUMENTATION)"
# With UNIT=coverage, make test also runs the exhaustive unit tests, and measures the coverage.
UNIT := unit-quick

.PHONY: help
help:
	@echo 'make TARGET: each one first does the set-up that it needs, in .cache/'
	@awk -F ':.*## ' '/^[a-z%$$()A-Z -]+:.*## / {printf "  %-12s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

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
test: setup-test  ## Run ruff, mypy, the quick unit tests, the contract tests, and the smoke tests on real servers; needs no root
	@$(NOX) -s style types $(UNIT) $(STAGES:=-smoke) molecule-smoke

# The second half of .ci/run.
.PHONY: test-ci
test-ci: setup
	@$(NOX) -s $(STAGES:=-ci); tests=$$?; $(IN_PAIRS) $(CI_LINTERS:%=linter-%) && exit $$tests

# These two skip what has passed since the product's code last changed. tests/tools/passed.py keeps that record.
test-all release: export REDIS_HA_REMEMBER := $(CURDIR)/.cache/pytest/d/passed

.PHONY: test-all
test-all: setup  ## Run every linter, test and scenario that has not passed on this code yet
	@$(BESIDE)
	@$(NOX) -s $(STAGES)

.PHONY: linters
linters: setup  ## Run all linters, or those in ARGS="sanity docs"
	@$(IN_PAIRS) $(addprefix linter-,$(or $(ARGS),$(LINTERS)))

linter-%:
	@$(NOX) -s $*

.PHONY: molecule
molecule: setup  ## Run all scenarios, or one with ARGS="test -s tls"
	@$(NOX) -s molecule -- $(ARGS)

.PHONY: mutants
mutants: setup-quick  ## List the conditions of the safety rules that no unit test needs; ARGS=plugins/... for one file
	@python tests/tools/mutants.py $(ARGS)

.PHONY: generate
generate: setup-quick  ## Write the files that are made from the code
	@python tests/tools/generate.py

.PHONY: bench
bench: setup  ## Measure the figures of docs/internals/benchmarks.md; BENCH_ARGS goes to the program
	@python -m bench $(BENCH_ARGS)

.PHONY: matrix
matrix: setup-matrix  ## Test with every supported ansible-core, Python, redis-py and server; ARGS="-t 2.16" or ARGS="-t ends" goes to nox
	@$(NOX) $(ARGS)

.PHONY: slow
slow: setup  ## Run the commands of the pages that take minutes: build the image for AWX, install its collection
	@$(NOX) -s slow -- $(ARGS)

.PHONY: chaos
chaos: setup  ## Fire the faults of 300 seeds into real switchovers; CHAOS_ARGS="--seeds 7" or --kills goes to the program
	@python -m bench.chaos $(CHAOS_ARGS)

.PHONY: outages
outages: setup  ## Play the outages of 150 seeds with and without recover; OUTAGES_ARGS="--seeds 7" goes to the program
	@python -m bench.outages $(OUTAGES_ARGS)

.PHONY: clients
clients: setup  ## Measure what client libraries see of a move; CLIENTS_ARGS goes to the program
	@python -m bench.clients $(CLIENTS_ARGS)

.PHONY: release
release: setup  ## Run every test, then commit, tag and build a release; VERSION=4.1.0 REPOSITORY=https://...
	@$(RELEASE) --check
	@$(BESIDE)
	@$(NOX) -s $(STAGES)
	@$(RELEASE)

.PHONY: run
run: setup  ## Run the tests' Python with ARGS, such as ARGS="-m pytest tests/integration/lookup"
	@python $(ARGS)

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
