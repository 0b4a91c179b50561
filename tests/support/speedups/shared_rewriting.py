"""Divides the rewriting of assertions among the workers.

Every worker imports all test modules in the same order. In a fresh clone, each would therefore rewrite every module
before another had cached it. This calls pytest's private functions, and only fills pytest's own cache.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

import pytest
from _pytest.assertion import rewrite


def rewrite_own_share(config: pytest.Config, modules: Sequence[Path]) -> None:
    """Cache this worker's share of the modules. Every worker must pass the same list."""
    state = config.stash.get(rewrite.assertstate_key, None)
    if state is None or sys.dont_write_bytecode:
        return
    position = int(config.workerinput["workerid"].removeprefix("gw"))
    for module in modules[position :: config.workerinput["workercount"]]:
        cached = rewrite.get_cache_dir(module) / f"{module.stem}{rewrite.PYC_TAIL}"
        if not cached.exists() and rewrite.try_makedirs(cached.parent):
            with suppress(SyntaxError, Warning):  # Collection reports the error.
                source_hash, code = rewrite._rewrite_test(module, config)
                rewrite._write_pyc(state, code, source_hash, cached)
