"""Loads templates that were compiled at set-up. Compiling one task page's templates takes over a second."""

from __future__ import annotations

import hashlib
from contextlib import suppress
from pathlib import Path
from typing import Final

import jinja2
from jinja2 import BytecodeCache, Environment
from jinja2.bccache import Bucket
from typing_extensions import override

from saanphaen.web.core.runtime.prebuilt import PREBUILT, write_atomically

FOLDER: Final = PREBUILT / "templates"


class CompiledTemplates(BytecodeCache):
    """Reads compiled templates. Jinja ignores one whose source or Python version has changed since."""

    def __init__(self, folder: Path = FOLDER) -> None:
        self._folder = folder

    def path_of(self, bucket: Bucket) -> Path:
        """Return the file of a template, whose name also depends on how the environment compiles."""
        return self._folder / f"{_compiler_digest(bucket.environment)}-{bucket.key}"

    @override
    def load_bytecode(self, bucket: Bucket) -> None:
        with suppress(OSError):
            bucket.bytecode_from_string(self.path_of(bucket).read_bytes())

    @override
    def dump_bytecode(self, bucket: Bucket) -> None:
        """Store nothing, because a service must not write code that it later runs."""


class _Recorder(CompiledTemplates):
    """Also stores what is compiled, and notes the files that are in use."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.used: set[Path] = set()

    @override
    def load_bytecode(self, bucket: Bucket) -> None:
        self.used.add(self.path_of(bucket))
        super().load_bytecode(bucket)

    @override
    def dump_bytecode(self, bucket: Bucket) -> None:
        write_atomically(self.path_of(bucket), bucket.bytecode_to_string())


def compile_templates(environment: Environment, folder: Path = FOLDER) -> None:
    """Compile the new and changed templates into `folder`, and delete the files that are no longer used."""
    recorder = _Recorder(folder)
    compiling = environment.overlay(bytecode_cache=recorder, cache_size=0)
    for name in compiling.list_templates():
        compiling.get_template(name)
    for path in set(folder.iterdir()) - recorder.used:
        path.unlink(missing_ok=True)


def _compiler_digest(environment: Environment) -> str:
    """Hash the settings that affect compiled code.

    They include the signatures of filters, because compiled code passes the context to a filter that asks for it.
    """
    functions = {**environment.filters, **environment.tests, "finalize": environment.finalize}
    signatures = sorted((name, _parameters(function)) for name, function in functions.items())
    options = (environment.trim_blocks, environment.lstrip_blocks, sorted(environment.extensions))
    return hashlib.sha256(repr((jinja2.__version__, options, signatures)).encode()).hexdigest()[:12]


def _parameters(function: object) -> tuple[str, ...]:
    code = getattr(function, "__code__", None)
    return () if code is None else tuple(code.co_varnames[: code.co_argcount])
