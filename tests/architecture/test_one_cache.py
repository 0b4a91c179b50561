"""Only `engine.Cache` evicts cached values."""

import re

from tests.support.environment.repository import ROOT, SOURCES

EVICTS = re.compile(r"move_to_end|popitem\(last=False\)|del \S+\[next\(iter\(|if len\((\S+)\) [>=].*\n\s+\1\.clear\(\)")


def test_no_module_evicts_values_itself():
    found = [path.relative_to(ROOT).as_posix() for path in SOURCES if EVICTS.search(path.read_text("utf-8"))]

    assert found == ["engine/store/pipeline.py"], "Use engine.Cache (docs/development/conventions.md)."
