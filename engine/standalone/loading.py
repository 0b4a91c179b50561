"""Load the `engine` package as `saanphaen.engine`, leaving the name `engine` to the host program.

The engine's modules import each other as `engine.…`. Each gets its own `__import__`, which adds the prefix, so the
host's imports are not affected. If the host imports this engine as `engine` too, both names share one set of modules.
"""

from __future__ import annotations

import builtins
import importlib
import sys
from collections.abc import Mapping, Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path
from types import ModuleType
from typing import Any, Final

from typing_extensions import override

_NAME: Final = "engine"
_HERE: Final = Path(__file__).resolve().parent
_ENGINE: Final = _HERE.parent if _HERE.name == "standalone" else _HERE.with_name(_NAME)  # a checkout, or a wheel


def load_engine(package: str) -> ModuleType:
    """Return the engine, importing it as a subpackage of `package` unless it is already imported."""
    if _is_engine_module(getattr(sys.modules.get(_NAME), "__spec__", None)):
        return importlib.import_module(_NAME)
    if f"{package}.{_NAME}" not in sys.modules:
        sys.meta_path.insert(0, _Finder(f"{package}."))
    return importlib.import_module(f"{package}.{_NAME}")


def _is_engine_module(spec: ModuleSpec | None) -> bool:
    return spec is not None and spec.origin is not None and Path(spec.origin).resolve().is_relative_to(_ENGINE)


class _Finder:
    """Finds the engine's modules under both names, and declines every other module."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix
        self._builtins = {**vars(builtins), "__import__": self._import}

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        unprefixed = name.removeprefix(self._prefix)
        if unprefixed.partition(".")[0] != _NAME:
            return None
        if unprefixed != name:
            spec = PathFinder.find_spec(name, [str(_ENGINE.parent)] if unprefixed == _NAME else path)
            if spec is not None and spec.origin is not None:
                spec.loader = _PrefixedLoader(name, spec.origin, self._builtins)
            return spec
        other_finders = (
            finder for finder in sys.meta_path if not isinstance(finder, _Finder) and hasattr(finder, "find_spec")
        )
        spec = next(filter(None, (finder.find_spec(name, path, target) for finder in other_finders)), None)
        if spec is None or not _is_engine_module(spec):
            return None
        spec.loader = _AliasLoader(self._prefix + name, str(spec.origin))
        return spec

    def _import(
        self,
        name: str,
        globals: Mapping[str, object] | None = None,  # noqa: A002 - the signature of `__import__`
        locals: Mapping[str, object] | None = None,  # noqa: A002
        fromlist: Sequence[str] | None = (),
        level: int = 0,
    ) -> ModuleType:
        if level or name.partition(".")[0] != _NAME:
            return builtins.__import__(name, globals, locals, fromlist, level)
        module = builtins.__import__(self._prefix + name, globals, locals, fromlist)
        return module if fromlist else sys.modules[self._prefix + _NAME]


class _PrefixedLoader(SourceFileLoader):
    """Runs a module with its own built-ins."""

    def __init__(self, name: str, path: str, own_builtins: dict[str, Any]) -> None:
        super().__init__(name, path)
        self._builtins = own_builtins

    @override
    def exec_module(self, module: ModuleType) -> None:
        vars(module)["__builtins__"] = self._builtins
        super().exec_module(module)


class _AliasLoader(SourceFileLoader):
    """Answers an import with the module that is loaded under the prefixed name."""

    @override
    def exec_module(self, module: ModuleType) -> None:
        sys.modules[module.__name__] = importlib.import_module(self.name)
