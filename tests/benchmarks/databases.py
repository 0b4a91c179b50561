"""Runs a benchmark on each database that the command line names."""

import functools
import logging
import sys
import tempfile
from pathlib import Path

import structlog

from web.cli.bench.stores import postgres_store, sqlite_store

STORES = {"sqlite": sqlite_store, "postgresql": functools.partial(postgres_store, None)}


def main(names, measure):
    if not set(names) <= set(STORES):
        sys.exit(f"Choose among these databases: {', '.join(STORES)}.")
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    for name in names or STORES:
        with STORES[name]() as store, tempfile.TemporaryDirectory() as folder:
            print(store.durability if store else "PostgreSQL is not installed, so it was not measured.", flush=True)
            if store:
                measure(store.database(), Path(folder))
