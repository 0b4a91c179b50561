"""The planning domain: the rules, permissions and data of Thai provincial planning.

Importing this package also keeps the module paths of earlier releases working, for `workflows` and for `web`. The
table is `moved_modules.txt`. The finder is here because it must be in place before any submodule is imported.
The front end's build imports this package without the dependencies, so it uses only the standard library.
"""

from __future__ import annotations

import importlib.util
import sys
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, SourceFileLoader
from pathlib import Path
from types import CodeType, ModuleType
from typing import Final

_TABLE: Final = Path(__file__).with_name("moved_modules.txt")
# In the table, this marks an old package whose modules moved to different places.
_DISSOLVED: Final = "-"


class _MovedModules:
    """Finds a module under its old path. It runs before Python's own finder, which would load a second copy."""

    def __init__(self, table: str) -> None:
        # `from old.package import module` asks the package under its present name, so the keys use that name too.
        self._targets: dict[str, str] = {}
        for line in table.splitlines():
            if not line.startswith("#"):
                old_path, new_path = line.split()
                package, _, module = old_path.rpartition(".")
                self._targets[f"{self._present_path(package)}.{module}"] = new_path

    def find_spec(self, name: str, _path: Sequence[str] | None, _target: ModuleType | None = None) -> ModuleSpec | None:
        if not name.startswith(("workflows.", "web.")):
            return None
        if self._targets.get(name) == _DISSOLVED:
            return ModuleSpec(name, None, is_package=True)
        path = self._present_path(name)
        present_spec = importlib.util.find_spec(path) if path != name else None
        if present_spec is None:
            return None
        return ModuleSpec(name, _AliasLoader(present_spec, self), origin=present_spec.origin)

    def protect_names(self, old_package: str, package: ModuleType) -> None:
        """Keep a function of the package from being replaced when a module of the same name is imported.

        Python assigns each module that it imports to its package, but not one that is in `sys.modules` already.
        """
        for name, value in list(vars(package).items()):
            module = sys.modules.get(self._present_path(f"{old_package}.{name}"))
            if module is not None and module is not value:
                sys.modules[f"{old_package}.{name}"] = module

    def _present_path(self, name: str) -> str:
        """Translate an old module path, part by part. A path that has not moved is returned unchanged."""
        path, *parts = name.split(".")
        for part in parts:
            path = f"{path}.{part}"
            target = self._targets.get(path, path)
            if target != _DISSOLVED:
                path = target
        return path


class _AliasLoader(SourceFileLoader):
    """Loads a moved module from its present path, so that the old and new paths share one module object."""

    def __init__(self, present: ModuleSpec, finder: _MovedModules) -> None:
        super().__init__(present.name, str(present.origin))
        self._present = present
        self._finder = finder

    def create_module(self, spec: ModuleSpec) -> ModuleType:  # type: ignore[explicit-override]
        module = importlib.import_module(self.name)
        self._finder.protect_names(spec.name, module)
        return module

    def exec_module(self, module: ModuleType) -> None:  # type: ignore[explicit-override]
        module.__spec__ = self._present  # Python has just overwritten `__spec__` with the spec of the old path.

    def get_code(self, fullname: str) -> CodeType | None:  # type: ignore[explicit-override]  # noqa: ARG002
        """Return the code that `python -m` runs."""
        return super().get_code(self.name)


sys.meta_path.insert(0, _MovedModules(_TABLE.read_text("utf-8")))
