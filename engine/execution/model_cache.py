"""A cache of parsed and compiled process versions, which all threads share. Deployed versions never change."""

from __future__ import annotations

import copy
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, select

from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.bpmn.reader import Limits, read
from saanphaen.engine.cache import Cache
from saanphaen.engine.errors import ProcessNotFound
from saanphaen.engine.execution.decision_cache import DecisionCache
from saanphaen.engine.execution.rows import AnyRow
from saanphaen.engine.interpreter.process import ProcessModel, build
from saanphaen.engine.store import BundleFileRow, DefinitionRow, ResourceRow
from saanphaen.engine.views import ProcessDefinition

if TYPE_CHECKING:
    from sqlalchemy import Connection

    from saanphaen.engine.ports import Ports

_DEFINITION: Final = DefinitionRow.__table__.c
_BUNDLE_FILE: Final = BundleFileRow.__table__.c
_RESOURCE: Final = ResourceRow.__table__.c
_BY_ID: Final = (
    select(DefinitionRow.__table__, _RESOURCE.content)
    .join(BundleFileRow.__table__, _BUNDLE_FILE.definition_id == _DEFINITION.id)
    .join(ResourceRow.__table__, _RESOURCE.sha256 == _BUNDLE_FILE.sha256)
    .where(_DEFINITION.id == bindparam("key"), _BUNDLE_FILE.kind == "diagram")
)
_FORMS: Final = (
    select(_BUNDLE_FILE.form_id, _RESOURCE.content)
    .join(ResourceRow.__table__, _RESOURCE.sha256 == _BUNDLE_FILE.sha256)
    .where(_BUNDLE_FILE.definition_id == bindparam("key"), _BUNDLE_FILE.form_id.is_not(None))
)


@dataclass(frozen=True, slots=True)
class Deployed:
    """A process version with its public view, parsed diagram, interpreter model and the forms loaded so far."""

    definition: ProcessDefinition
    process: Process
    model: ProcessModel
    xml: bytes | None = None  # None for a draft
    forms: dict[str, bytes] = field(default_factory=dict)
    # The variables that each element must not overwrite, cached by element ID.
    protected: dict[str, frozenset[str]] = field(default_factory=dict)
    jobs_see_scope: bool = True  # whether a job with input mappings also gets the other variables in scope


class ModelCache:
    """A thread-safe cache of the most recently used process versions."""

    def __init__(self, size: int, limits: Limits, ports: Ports) -> None:
        self._optional_variables = ports.optional_variables
        self._limits = limits
        self.decisions = DecisionCache(size, limits)
        self._cache: Cache[int, Deployed] = Cache(size)
        self.drafted: Mapping[int, Deployed] = {}

    def get(self, connection: Connection, definition_id: int) -> Deployed:
        """Return a process version, and load it from the database if it is not cached.

        Raises:
            ProcessNotFound: There is no such version.
        """
        if definition_id in self.drafted:
            return self.drafted[definition_id]
        return self._cache.get_or_load(definition_id, lambda: self._load(connection, definition_id))

    def with_draft(self, definition: ProcessDefinition, process: Process, forms: Mapping[str, bytes]) -> ModelCache:
        """Return a copy of this cache in which an undeployed version can also be looked up by its ID."""
        extended = copy.copy(self)
        extended.drafted = {definition.id: Deployed(definition, process, self._build(process, forms))}
        return extended

    def drop(self, definition_ids: Iterable[int]) -> None:
        """Evict versions whose deployment was rolled back, because their IDs will be reused."""
        for definition_id in definition_ids:
            self._cache.discard(definition_id)

    def _load(self, connection: Connection, definition_id: int) -> Deployed:
        row = connection.execute(_BY_ID, {"key": definition_id}).first()
        if row is None:
            raise ProcessNotFound(definition_id=definition_id)
        definition = definition_view(row)
        definitions = read(row.content, row.file, self._limits)
        process = next(candidate for candidate in definitions.processes if candidate.id == row.key)
        forms = connection.execute(_FORMS, {"key": definition_id}) if self._optional_variables else ()
        model = self._build(process, {form_id: bytes(content) for form_id, content in forms})
        return Deployed(definition, process, model, bytes(row.content), jobs_see_scope=row.jobs_see_scope)

    def _build(self, process: Process, forms: Mapping[str, bytes]) -> ProcessModel:
        if self._optional_variables is None:
            return build(process)
        return replace(build(process), optional=frozenset(self._optional_variables(process, forms)))


def definition_view(row: AnyRow) -> ProcessDefinition:
    """Convert a row of `bpm_process_definition` to its public view."""
    return ProcessDefinition(
        id=row.id,
        key=row.key,
        version=row.version,
        version_tag=row.version_tag,
        name=row.name,
        bundle_hash=row.bundle_hash,
        file=row.file,
        deployed_at=row.deployed_at,
        author=row.author,
        note=row.note,
        deployment_id=row.deployment_id,
    )
