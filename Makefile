# Two commands matter: `make run` serves the product with demo data, `make test` sets up and runs everything.
SHELL := /bin/bash
.DEFAULT_GOAL := help
PORT ?= 8000
# Tests start the product hundreds of times: it is compiled once, whatever the shell says.
unexport PYTHONDONTWRITEBYTECODE
VENV := .venv
BIN := $(VENV)/bin
# The system's own Python where it can make environments: installations run on it, and it is faster than a plain build.
PYTHON ?= $(shell /usr/bin/python3.11 -c 'import ensurepip, sys; print(sys.executable)' 2>/dev/null || command -v python3.11 || command -v python3)

.PHONY: help
help: ## list the targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## (.*)/  make \1|\2/' | column -t -s '|'

.PHONY: setup
setup: $(VENV)/.ready assets catalogues ## virtual environment, locked packages, front end, translations

$(VENV)/.ready: constraints.txt pyproject.toml setup.py
	@test -n "$(PYTHON)" || { echo "Expected Python 3.11 on this machine, but found none; install python3.11 and try again."; exit 1; }
	@echo "Setting up: virtual environment and locked packages; the first time this takes up to ten minutes …"
	test -x $(BIN)/python || $(PYTHON) -m venv $(VENV)
	$(BIN)/python -m pip install --quiet --disable-pip-version-check --no-deps --require-hashes -r constraints.txt
	PYTHONWARNINGS=ignore $(BIN)/python -m pip install --quiet --disable-pip-version-check --no-deps --no-build-isolation -e .
	@touch $@

.PHONY: assets
assets: $(VENV)/.ready ## build the front end (only when its sources changed)
	@$(BIN)/python -m web.frontend.build

.PHONY: catalogues
catalogues: $(VENV)/.ready
	@$(BIN)/python -m web.release.translations compile

.PHONY: run
run: setup ## set up and serve the product with demo data and its worker on http://127.0.0.1:8000 (PORT changes it)
	$(BIN)/saanphaen demo --port $(PORT)

# Where an installation stands, and the Python that all of its accounts may read.
PREFIX ?= /opt/saanphaen
BINDIR ?= /usr/local/bin
SHARED_PYTHON ?= $(firstword $(wildcard /usr/bin/python3.11) $(PYTHON))

.PHONY: install
install: ## install the product for real use in PREFIX (/opt/saanphaen), its command in BINDIR (/usr/local/bin)
	@test -n "$(SHARED_PYTHON)" || { echo "Expected Python 3.11 on this machine, but found none; install python3.11 and try again."; exit 1; }
	@echo "Installing into $(PREFIX): locked packages, then pages and translations are built; some minutes …"
	@umask 022 && rm -rf build \
	  && { test -x "$(PREFIX)/bin/python" || $(SHARED_PYTHON) -m venv "$(PREFIX)"; } \
	  && "$(PREFIX)/bin/python" -m pip install --quiet --disable-pip-version-check --no-deps --require-hashes -r constraints-product.txt \
	  && $(SHARED_PYTHON) -m venv build/tools \
	  && build/tools/bin/python -m pip install --quiet --disable-pip-version-check --no-deps --require-hashes -r constraints-build.txt \
	  && build/tools/bin/python -m pip wheel --quiet --disable-pip-version-check --no-deps --no-build-isolation --wheel-dir build/wheels . \
	  && "$(PREFIX)/bin/python" -m pip install --quiet --disable-pip-version-check --no-deps --force-reinstall build/wheels/*.whl \
	  && rm -rf build && mkdir -p "$(BINDIR)" && ln -sfn "$(PREFIX)/bin/saanphaen" "$(BINDIR)/saanphaen"
	@echo "Installed: $(BINDIR)/saanphaen. \`saanphaen init\` begins an installation."

.PHONY: test
# Three workers for two cores: a tenth of the time, tests wait for processes and browsers.
# Tests are shuffled, the same way for one commit; ORDER=7 takes another order, and `make zones` new ones.
ORDER ?= 2569
test: setup system ## set up and run everything: checks, all test tiers on SQLite and PostgreSQL, browser tests
	@$(MAKE) --no-print-directory --jobs 2 --output-sync types form compiled
	$(BIN)/python -m pytest -n 3 --dist loadscope --no-loadscope-reorder --randomly-seed=$(ORDER)

.PHONY: system
system: $(VENV)/.ready # Chromium, PostgreSQL and its pool for the tests: installed where this may be done, else said loudly
	@$(BIN)/python tests/support/system_packages.py pgbouncer nginx systemd logrotate

.PHONY: check
check: setup ## format, lint, types, imports, spelling, templates, catalogues
	@$(MAKE) --no-print-directory --jobs 2 --output-sync types form

.PHONY: types form compiled
types: # by itself longer than all of `form`
	$(BIN)/mypy

form:
	$(BIN)/ruff format --check .
	$(BIN)/ruff check .
	$(BIN)/lint-imports --no-cache
	$(BIN)/codespell README.md CHANGELOG.md CONTRIBUTING.md docs engine workflows web migrations tests
	$(BIN)/djlint --lint --quiet web/templates
	$(BIN)/python -m web.release.translations check

compiled: # on the core that `form` leaves: else each worker compiles all tests and the product for itself
	@$(BIN)/python -m pytest --collect-only -qq >/dev/null || true  # what cannot be collected is told by the run

.PHONY: soak
soak: setup system ## the reliability plans R1 to R18 in full, then the suite under three time zones (R=R1,R4 runs some, SEED=7 repeats)
	$(BIN)/python -m tests.soak "$(R)" $(if $(SEED),--seed $(SEED))
	$(if $(R),,$(MAKE) zones)

.PHONY: fuzz
fuzz: setup ## 20,000 damaged diagrams through reader, gate and layout, and as many lists, documents, pastes and oversized forms: for the night (FUZZ_SEED=7 takes others)
	FUZZ_RUNS=$${FUZZ_RUNS:-20000} $(BIN)/python -m pytest tests/unit/validation/test_fuzz.py tests/unit/workflows/test_list_fuzz.py tests/unit/workflows/test_document_fuzz.py tests/web/test_form_fuzz.py -n 2 -q --timeout=0

.PHONY: zones
zones: setup system ## the whole suite, with all cases and rounds of its short forms, under three time zones
	for zone in UTC Asia/Bangkok America/New_York; do echo "TZ=$$zone"; TZ=$$zone TESTS_IN_FULL=1 $(BIN)/python -m pytest -n 2 --dist loadscope --no-loadscope-reorder -q || exit 1; done

.PHONY: scale
scale: setup ## several machines on this one: web processes behind nginx, workers, PostgreSQL behind pgbouncer
	@$(BIN)/python tests/support/system_packages.py nginx pgbouncer
	$(BIN)/python -m tests.scale $(SCALE)

.PHONY: bench
bench: setup system ## measure speed, storage and memory beside bare SQL, on SQLite and PostgreSQL (BENCH="--quick http" narrows it)
	$(BIN)/saanphaen bench $(BENCH)
	$(if $(BENCH),,$(BIN)/python -m tests.benchmarks.adoption)

.PHONY: docs
docs: $(VENV)/.ready ## build the searchable manual into build/docs/html; a broken internal link fails the build
	$(BIN)/sphinx-build --quiet --fail-on-warning --conf-dir docs --doctree-dir build/docs/cache . build/docs/html
	@echo "Open build/docs/html/index.html in a browser."

.PHONY: format
format: $(VENV)/.ready ## put the code in the agreed form
	$(BIN)/ruff check --fix .
	$(BIN)/ruff format .

.PHONY: lock
lock: $(VENV)/.ready ## resolve the dependencies anew into constraints.txt and its parts for installations
	CUSTOM_COMPILE_COMMAND="make lock" $(BIN)/pip-compile --quiet --generate-hashes --allow-unsafe --strip-extras --all-extras --all-build-deps \
	  --no-emit-index-url --no-emit-find-links --no-emit-options --output-file constraints.txt pyproject.toml
	$(BIN)/python -m web.release.shipped

.PHONY: licences
licences: $(VENV)/.ready ## list the licences of all parts in docs/licences.md; fails where one does not fit
	$(BIN)/python -m web.release.licences

.PHONY: audit
audit: $(VENV)/.ready ## known weaknesses of all parts: 0 none, 1 found, 3 their data could not be reached
	$(BIN)/python -m web.release.audit

.PHONY: sbom
sbom: $(VENV)/.ready ## the list of all shipped parts as CycloneDX, in sbom.cdx.json
	$(BIN)/python -m web.release.sbom

.PHONY: fixture
fixture: setup system ## at a release: keep the databases that it leaves behind, for the tests of later ones (VERSION=1.2.3)
	@test -n "$(VERSION)" || { echo "Expected a version, but got none: make fixture VERSION=1.2.3"; exit 1; }
	$(BIN)/python -m tests.upgrades.build $(VERSION)

.PHONY: clean
clean: ## remove what was built
	rm -rf $(VENV) build dist web/static/dist web/frontend/node_modules .mypy_cache .ruff_cache .pytest_cache .hypothesis .import_linter_cache
