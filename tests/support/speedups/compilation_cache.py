"""Shares compiled templates, routes, parsed diagrams, SQL statements and processes between the tests' applications."""

from __future__ import annotations

from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from types import CodeType
from typing import Any, ClassVar

from jinja2 import BytecodeCache, FileSystemBytecodeCache
from jinja2.bccache import Bucket
from sqlalchemy import Engine
from typing_extensions import override
from werkzeug.routing import Rule
from werkzeug.routing import map as routing_map
from werkzeug.routing.matcher import State, StateMachineMatcher

from saanphaen.engine.bpmn import recent_files
from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.bpmn.steps import document
from saanphaen.engine.execution import model_cache
from saanphaen.engine.interpreter.process import ProcessModel
from saanphaen.engine.validation import validator
from saanphaen.web.core.runtime.application import Application
from saanphaen.web.core.runtime.compiled_templates import CompiledTemplates

_rules: dict[tuple[object, ...], tuple[Any, ...]] = {}
_compile = Rule.compile


class _TemplateCache(BytecodeCache):
    """Keeps compiled templates by name and checksum of their source: in this process, and in a folder for the others."""

    def __init__(self) -> None:
        self._kept: dict[tuple[str, str], CodeType | None] = {}
        self.files: BytecodeCache | None = None

    @override
    def load_bytecode(self, bucket: Bucket) -> None:
        bucket.code = self._kept.get((bucket.key, bucket.checksum))
        for stored in (CompiledTemplates(), self.files):
            if bucket.code is None and stored is not None:
                stored.load_bytecode(bucket)
        self._kept[bucket.key, bucket.checksum] = bucket.code

    @override
    def dump_bytecode(self, bucket: Bucket) -> None:
        self._kept[bucket.key, bucket.checksum] = bucket.code
        if self.files is not None:
            with suppress(OSError):  # a test has filled the disk, or become somebody else
                self.files.dump_bytecode(bucket)


_templates = _TemplateCache()


def keep_templates_in(folder: Path) -> None:
    """Share compiled templates with the processes that name the same folder."""
    _templates.files = FileSystemBytecodeCache(str(folder))


def _compile_rule_cached(rule: Any) -> None:
    """Compile a URL rule, or reuse an identical one. Converters do not use their map afterwards."""
    key = (rule.rule, repr(rule.defaults), rule.subdomain, rule.merge_slashes, *rule.map.converters.items())
    if (like := _rules.get(key)) is None:
        _compile(rule)
        _rules[key] = (
            rule._parts,
            rule._trace,
            rule._converters,
            set(rule.arguments),
            rule._build.__func__,
            rule._build_unknown.__func__,
        )
        return
    rule._parts, rule._trace, rule._converters, arguments, build, build_unknown = like
    rule.arguments = set(arguments)
    rule._build, rule._build_unknown = build.__get__(rule), build_unknown.__get__(rule)


class _Matcher(StateMachineMatcher):
    """Finds addresses in the tree that the first application with the very same rules has built."""

    _trees: ClassVar[dict[tuple[object, ...], State]] = {}

    def __init__(self, merge_slashes: bool) -> None:
        super().__init__(merge_slashes)
        self._given: list[Rule] = []

    @override
    def add(self, rule: Rule) -> None:
        self._given.append(rule)

    @override
    def update(self) -> None:
        key = tuple(
            (id(added_rule._parts), added_rule.endpoint, added_rule.strict_slashes, *(added_rule.methods or ()))
            for added_rule in self._given
        )
        if key not in self._trees:
            matcher = StateMachineMatcher(self.merge_slashes)
            for rule in self._given:
                matcher.add(rule)
            matcher.update()
            self._trees[key] = matcher._root
        self._root = self._trees[key]


class _StatementCache:
    """A replacement for SQLAlchemy's statement cache that all engines of a dialect share."""

    _kept: ClassVar[dict[tuple[Any, ...], Any]] = {}

    def get(self, key: tuple[Any, ...]) -> Any:
        return self._kept.get((type(key[0]), *key[1:]))

    def __setitem__(self, key: tuple[Any, ...], compiled: Any) -> None:
        self._kept[type(key[0]), *key[1:]] = compiled

    def clear(self) -> None:
        """Keep everything: what others have compiled is right here, too."""


_statements = _StatementCache()
_models: dict[int, tuple[Process, ProcessModel]] = {}
_build = model_cache.build


def _known_model(process: Process) -> ProcessModel:
    """Return the cached, immutable model of a process."""
    if id(process) not in _models:
        _models[id(process)] = process, _build(process)
    return _models[id(process)][1]


def install_compilation_caches() -> None:
    """Make all later applications and engines share the caches."""
    Engine._compiled_cache = property(lambda _engine: _statements, lambda _engine, _own: None)  # type: ignore[assignment]
    validator.check_file = lru_cache(maxsize=100)(validator.check_file)
    model_cache.read = lru_cache(maxsize=500)(model_cache.read)
    recent_files.read = document.read = lru_cache(maxsize=200)(recent_files.read)
    model_cache.build = _known_model
    Application.jinja_options = {**Application.jinja_options, "bytecode_cache": _templates}
    Rule.compile = _compile_rule_cached  # type: ignore[method-assign]
    routing_map.StateMachineMatcher = _Matcher  # type: ignore[attr-defined,misc]
