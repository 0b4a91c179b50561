"""The planning domain: the rules, permissions and data of Thai provincial planning.

Importing this package also keeps the module paths of earlier releases working, for `workflows` and for `web`. The
table is `moved_modules.txt`. The finder is here because it must be in place before any submodule is imported.
"""

from __future__ import annotations

import importlib.util
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path
from types import ModuleType
from typing import Final

_TABLE: Final = Path(__file__).with_name("moved_modules.txt")
_DISSOLVED: Final = "-"


class _MovedModules:
    """Finds a module under its old path. It runs before Python's own finder, which would load a second copy."""

    def __init__(self, table: str) -> None:
        # `from old.package import module` asks the package under its present name, so the keys use that name too.
        self._targets: dict[str, str] = {}
        for line in table.splitlines():
            if not line.startswith("#"):
                old, new = line.split()
                package, _, module = old.rpartition(".")
                self._targets[f"{self._present_path(package)}.{module}"] = new

    def find_spec(self, name: str, _path: Sequence[str] | None, _target: ModuleType | None = None) -> ModuleSpec | None:
        if not name.startswith(("workflows.", "web.")):
            return None
        if self._targets.get(name) == _DISSOLVED:
            return ModuleSpec(name, None, is_package=True)
        present = self._present_path(name)
        if present == name or importlib.util.find_spec(present) is None:
            return None
        return ModuleSpec(name, _AliasLoader(present, str(_TABLE)))

    def _present_path(self, name: str) -> str:
        path, *parts = name.split(".")
        for part in parts:
            path = f"{path}.{part}"
            target = self._targets.get(path, path)
            if target != _DISSOLVED:
                path = target
        return path


class _AliasLoader(SourceFileLoader):
    """Answers an import with the module under its present path, so that both paths share one module."""

    def exec_module(self, module: ModuleType) -> None:  # type: ignore[explicit-override]
        sys.modules[module.__name__] = importlib.import_module(self.name)


sys.meta_path.insert(0, _MovedModules(_TABLE.read_text("utf-8")))
