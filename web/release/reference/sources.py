"""Reads the product's source code, and the meanings of names that have no declaration in it."""

from __future__ import annotations

import os
import tomllib
from collections.abc import Collection
from functools import cache
from pathlib import Path
from typing import Final

from saanphaen.web.release.parts import ROOT

_MEANINGS: Final = Path(__file__).with_name("meanings.toml")


@cache
def source_texts() -> tuple[str, ...]:
    """Return the text of every module outside this package, in the order of their paths."""
    paths: list[Path] = []
    for package in ("engine", "workflows", "web"):
        for folder, children, files in os.walk(ROOT / package):
            children[:] = [child for child in children if child != "node_modules"]
            paths += [Path(folder, name) for name in files if name.endswith(".py")]
    return tuple(path.read_text("utf-8") for path in sorted(paths) if path.parent != _MEANINGS.parent)


def meanings(section: str, used: Collection[str]) -> dict[str, str]:
    """Return a section of meanings.toml. It may also explain names that the code passes through a variable.

    Raises:
        ValueError: A used name has no meaning, or an explained name is no longer in the code.
    """
    explained: dict[str, str] = tomllib.loads(_MEANINGS.read_text("utf-8"))[section]
    if missing := sorted(set(used) - set(explained)):
        raise ValueError(f"Explain {missing} under [{section}] in {_MEANINGS}.")
    indirect = sorted(set(explained) - set(used))
    if unused := [name for name in indirect if not any(f'"{name}"' in text for text in source_texts())]:
        raise ValueError(f"Remove {unused} from {_MEANINGS}, because the code does not use them.")
    return explained
