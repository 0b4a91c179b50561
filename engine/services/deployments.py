"""Validates files, stores them as new process versions, and reads the deployed versions.

Each version has a bundle: its diagram with its forms, decisions and texts. File contents are stored once, by hash.
`Ports` holds the settings and hooks of the application that embeds the engine.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Sequence
from functools import lru_cache
from typing import Any, Final

from sqlalchemy import bindparam, func, insert, select

from saanphaen.engine import codec
from saanphaen.engine.bpmn.layout import in_utf_8, with_layout
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Definitions, Process
from saanphaen.engine.bpmn.recent_files import read_cached
from saanphaen.engine.errors import DeploymentRejected, NotFound, ProcessNotFound
from saanphaen.engine.events import DefinitionDeployed
from saanphaen.engine.execution.model_cache import definition_view
from saanphaen.engine.execution.start_events import replace_start_events
from saanphaen.engine.execution.stepper import StepFailed
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.problems import Problem, Severity
from saanphaen.engine.search_text import fold
from saanphaen.engine.services.authority import check_permission
from saanphaen.engine.services.bundles import Bundle, Files, build_bundle, stored_bundle
from saanphaen.engine.services.decision_users import find_problems_of_users
from saanphaen.engine.services.decision_versions import deployed_decisions, store_content, store_decision_versions
from saanphaen.engine.services.pagination import bounded_page_size
from saanphaen.engine.services.stuck_versions import blocking_problems
from saanphaen.engine.services.targets import check_target
from saanphaen.engine.services.version_lock import lock_versions
from saanphaen.engine.services.version_rules import apply_proposal_rules, find_change_problems
from saanphaen.engine.store import BundleFileRow, DefinitionRow, DeploymentRow, ResourceRow, TaskNameRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.validation import (
    OPEN_WAYS,
    START_EVENT_VALUE,
    GateResult,
    Known,
    called_by,
    executable_processes,
    forms_inside,
    validate,
)
from saanphaen.engine.views import Deployment, ProcessDefinition

_DEFINITION: Final = DefinitionRow.__table__.c
_BUNDLE_FILE: Final = BundleFileRow.__table__.c
_RESOURCE: Final = ResourceRow.__table__.c
_LATEST: Final = (
    select(DefinitionRow.__table__)
    .where(_DEFINITION.key == bindparam("process"))
    .order_by(_DEFINITION.version.desc())
    .limit(1)
)
_FIND: Final = select(DefinitionRow.__table__).where(_DEFINITION.id == bindparam("key"))
_LATEST_AT_DEPLOYMENT: Final = (
    select(DefinitionRow.__table__)
    .where(_DEFINITION.key == bindparam("process"), _DEFINITION.deployment_id <= bindparam("deployment"))
    .order_by(_DEFINITION.version.desc())
    .limit(1)
)
_FILE: Final = (
    select(_RESOURCE.content)
    .join(BundleFileRow.__table__, _BUNDLE_FILE.sha256 == _RESOURCE.sha256)
    .where(_BUNDLE_FILE.definition_id == bindparam("definition"), _BUNDLE_FILE.name == bindparam("file"))
)
_FORM: Final = Prepared(
    select(_RESOURCE.content)
    .join(BundleFileRow.__table__, _BUNDLE_FILE.sha256 == _RESOURCE.sha256)
    .where(_BUNDLE_FILE.definition_id == bindparam("definition"), _BUNDLE_FILE.form_id == bindparam("form"))
)
_WARNINGS: Final = (
    select(DeploymentRow.__table__.c.warnings)
    .join(DefinitionRow.__table__, _DEFINITION.deployment_id == DeploymentRow.__table__.c.id)
    .where(_DEFINITION.id == bindparam("key"))
)
# A stored warning keeps these fields, and not the example path that some warnings add.
_PROBLEM_FIELDS: Final = tuple(field.name for field in dataclasses.fields(Problem))
_INSERT_DEPLOYMENT: Final = insert(DeploymentRow).returning(DeploymentRow.__table__.c.id)
_INSERT_DEFINITION: Final = insert(DefinitionRow).returning(_DEFINITION.id)
_INSERT_BUNDLE_FILE: Final = insert(BundleFileRow)
_INSERT_TASK_NAMES: Final = insert(TaskNameRow)


@dataclasses.dataclass(frozen=True, slots=True)
class _DeploymentContext:
    """The data that all process versions of one deployment share."""

    deployment_id: int
    files: Files
    note: str
    version_tag: str | None
    author: str


class Deployments:
    """Deploy processes and read the deployed versions. A `definition_id` identifies one version of one process."""

    def __init__(self, tx: Transaction) -> None:
        self._tx = tx

    def check(self, files: Files) -> list[Problem]:
        """Validate files without deploying them, and return the errors and warnings that concern running them."""
        return list(self._validate(files).problems)

    def check_proposed(self, files: Files) -> list[Problem]:
        """Return the problems of a draft. They are those of `deploy`, but a path without an end event is an error."""
        return self._require_valid(self._validate(files), files, also_blocking=OPEN_WAYS)

    def deploy(
        self, files: Files, *, note: str = "", version_tag: str | None = None, author: str | None = None
    ) -> Deployment:
        """Validate and deploy files. Each process whose files differ from its latest version gets a new version.

        What the application's `Ports` refuse in a draft is refused here too. That includes the warnings that only a
        proposal can justify.

        Args:
            files: The content of the diagrams, forms, decisions and texts, by file name.
            note: A description of the change and its reason.
            version_tag: A tag by which other diagrams can call this version.
            author: The author of the files, if that is not the actor.

        Raises:
            DeploymentRejected: The files fail validation. The error's `problems` lists the reasons.
            NotAuthorized: The actor lacks permission.
        """
        result = self._validate_permitted(files)
        problems = self._require_valid(result, files)
        return self._store(dataclasses.replace(result, problems=tuple(problems)), files, note, version_tag, author)

    def deploy_approved(
        self, files: Files, *, note: str = "", version_tag: str | None = None, author: str | None = None
    ) -> Deployment:
        """Deploy files that have passed the application's checks already, as an approved draft or with its release."""
        return self._store(self._validate_permitted(files), files, note, version_tag, author)

    def _validate_permitted(self, files: Files) -> GateResult:
        """Lock the versions and validate files, if the actor may deploy them."""
        tx = self._tx
        check_permission(tx, "deploy")
        lock_versions(tx)
        result = self._validate(files)
        processes = [process for file in result.definitions for process in executable_processes(file)]
        decisions = [decision.id for file in result.decisions.files.values() for decision in file.own()]
        check_target(tx, "deploy", processes=processes, decisions=decisions)
        return result

    def _require_valid(self, result: GateResult, files: Files, *, also_blocking: Collection[str] = ()) -> list[Problem]:
        """Return the problems of validated files as the application's `Ports` judge them."""
        problems = blocking_problems(self._tx, result, files, also_blocking)

        def check(other_files: Files) -> tuple[GateResult, list[Problem]]:
            other_result = self._validate(other_files)
            return other_result, blocking_problems(self._tx, other_result, other_files, ())

        if result.deployable:
            problems += find_problems_of_users(self._tx, self, result, files, check)
        return apply_proposal_rules(self._tx, self, result, files, problems)

    def _store(
        self, result: GateResult, files: Files, note: str, version_tag: str | None, author: str | None
    ) -> Deployment:
        tx = self._tx
        if not result.deployable:
            raise DeploymentRejected(result.problems)
        warnings = [{name: getattr(problem, name) for name in _PROBLEM_FIELDS} for problem in result.warnings]
        deployment_id: int = tx.connection.execute(
            _INSERT_DEPLOYMENT,
            {
                "at": tx.now,
                "author": tx.actor.id,
                # The position in which the actor was working.
                "capacity": tx.actor.capacity,
                "note": note,
                "warnings": codec.dumps(warnings).decode(),
            },
        ).scalar_one()
        context = _DeploymentContext(
            deployment_id=deployment_id,
            files={**files, **forms_inside(result.definitions)},
            note=note,
            version_tag=version_tag,
            author=author or tx.actor.id,
        )
        process_versions = [
            self._store_version(context, definitions, process)
            for definitions in result.definitions
            for process in executable_processes(definitions)
        ]
        decision_versions = store_decision_versions(tx, context.deployment_id, files, result.decisions, version_tag)
        tx.dispatch()
        return Deployment(
            id=deployment_id,
            definitions=tuple(definition for definition, _created in process_versions),
            decisions=tuple(decision for decision, _created in decision_versions),
            created=any(created for _definition, created in (*process_versions, *decision_versions)),
            warnings=result.warnings,
            at=tx.now,
            new_ids=frozenset(definition.id for definition, created in process_versions if created),
        )

    def lock(self) -> None:
        """Make other deployments and approvals wait until this transaction ends."""
        lock_versions(self._tx)

    def get(self, definition_id: int) -> ProcessDefinition:
        """Return the process version with this definition ID.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        row = self._tx.connection.execute(_FIND, {"key": definition_id}).first()
        if row is None:
            raise ProcessNotFound(definition_id=definition_id)
        return definition_view(row)

    def latest(self, process_id: str) -> ProcessDefinition:
        """Return the latest version of a process.

        Raises:
            ProcessNotFound: The process is not deployed.
        """
        row = self._tx.connection.execute(_LATEST, {"process": process_id}).first()
        if row is None:
            raise ProcessNotFound(process_id=process_id)
        return definition_view(row)

    def find(
        self,
        *,
        process_id: str | None = None,
        deployment_id: int | None = None,
        latest_only: bool = False,
        limit: int = 100,
        after: int | None = None,
    ) -> list[ProcessDefinition]:
        """List process versions, newest first. `after` is the last ID of the previous page."""
        statement = (
            select(DefinitionRow.__table__).order_by(_DEFINITION.id.desc()).limit(bounded_page_size(self._tx, limit))
        )
        if process_id is not None:
            statement = statement.where(_DEFINITION.key == process_id)
        if deployment_id is not None:
            statement = statement.where(_DEFINITION.deployment_id == deployment_id)
        if latest_only:
            newest = (
                select(_DEFINITION.key, func.max(_DEFINITION.version).label("version"))
                .group_by(_DEFINITION.key)
                .subquery()
            )
            statement = statement.join(
                newest, (newest.c.key == _DEFINITION.key) & (newest.c.version == _DEFINITION.version)
            )
        if after is not None:
            statement = statement.where(_DEFINITION.id < after)
        return [definition_view(row) for row in self._tx.connection.execute(statement)]

    def process(self, definition_id: int) -> Process:
        """Return the parsed model of a process version.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        return self._tx.models.get(self._tx.connection, definition_id).process

    def xml(self, definition_id: int) -> bytes:
        """Return a version's BPMN file exactly as it was deployed.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        deployed = self._tx.models.get(self._tx.connection, definition_id)
        return deployed.xml or self.resource(definition_id, self.get(definition_id).file)

    def drawing(self, definition_id: int) -> bytes:
        """Return a version's BPMN file for display, with an automatic layout if it has none.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        return _displayable_xml(self.xml(definition_id), self._limits())

    def resource(self, definition_id: int, name: str) -> bytes:
        """Return the content of a file that was deployed with a version.

        Raises:
            NotFound: The version has no file with this name.
        """
        values = {"definition": definition_id, "file": name}
        content = self._tx.connection.execute(_FILE, values).scalar()
        if content is None:
            raise NotFound(f"Expected a file {name!r} in the bundle, but there is none.", definition_id=definition_id)
        return bytes(content)

    def form(self, definition_id: int, form_id: str) -> bytes:
        """Return the JSON of a form that was deployed with a version.

        Raises:
            NotFound: The version has no form with this ID.
        """
        cached_forms = self._tx.models.get(self._tx.connection, definition_id).forms
        if form_id not in cached_forms:
            values = {"definition": definition_id, "form": form_id}
            content = _FORM.scalar(self._tx.connection, values)
            if content is None:
                raise NotFound(
                    f"Expected a form {form_id!r} in the bundle, but there is none.", definition_id=definition_id
                )
            cached_forms[form_id] = bytes(content)
        return cached_forms[form_id]

    def warnings(self, definition_id: int) -> tuple[Problem, ...]:
        """Return the validation warnings that were recorded when a version was deployed.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        warnings_json = self._tx.connection.execute(_WARNINGS, {"key": definition_id}).scalar()
        if warnings_json is None:
            raise ProcessNotFound(definition_id=definition_id)
        return tuple(Problem(**{**row, "severity": Severity(row["severity"])}) for row in codec.loads(warnings_json))

    def bundle(self, definition_id: int) -> Bundle:
        """Return a process version with all its files.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        return stored_bundle(self._tx, definition_id)

    def files(self, definition_id: int) -> dict[str, bytes]:
        """Return all files needed to redeploy a version, including those of other processes in the same BPMN file.

        Raises:
            ProcessNotFound: The process version does not exist.
        """
        definition = self._tx.models.get(self._tx.connection, definition_id).definition
        bundle = self.bundle(definition_id)
        sibling_files: dict[str, bytes] = {}
        for process in executable_processes(
            read_cached(bundle.files[bundle.file].content, bundle.file, self._limits())
        ):
            if process.id == definition.key:
                continue
            parameters = {"process": process.id, "deployment": definition.deployment_id}
            sibling = self._tx.connection.execute(_LATEST_AT_DEPLOYMENT, parameters).one()
            files = self.bundle(sibling.id).files
            sibling_files |= {name: file.content for name, file in files.items() if file.kind != "diagram"}
        return sibling_files | {name: file.content for name, file in bundle.files.items()}

    def resources(self, definition_id: int) -> list[str]:
        """List the names of the files that were deployed with a version."""
        statement = (
            select(_BUNDLE_FILE.name).where(_BUNDLE_FILE.definition_id == definition_id).order_by(_BUNDLE_FILE.name)
        )
        return list(self._tx.connection.execute(statement).scalars())

    def called_from(self, processes: Sequence[Process]) -> list[dict[str, bytes]]:
        """Return the files of all deployed processes that these call, directly or indirectly, dependencies first."""
        file_sets: list[dict[str, bytes]] = []
        self._add_called(processes, {process.id for process in processes}, file_sets)
        return file_sets

    def _add_called(self, processes: Iterable[Process], seen: set[str], file_sets: list[dict[str, bytes]]) -> None:
        for process_id in sorted(called_by(processes) - seen):
            seen.add(process_id)
            row = self._tx.connection.execute(_LATEST, {"process": process_id}).first()
            if row is not None:
                self._add_called([self.process(row.id)], seen, file_sets)
                file_sets.append(self.files(row.id))

    def _validate(self, files: Files) -> GateResult:
        deployed = frozenset(self._tx.connection.execute(select(_DEFINITION.key).distinct()).scalars())
        messages = frozenset(self._tx.ports.messages)
        known = Known(processes=deployed, decisions=deployed_decisions(self._tx), messages=messages)
        result = validate(files, rules=self._tx.ports.rules, limits=self._limits(), known=known)
        change_problems = find_change_problems(self._tx, self, result, deployed, files)
        return dataclasses.replace(result, problems=(*result.problems, *change_problems))

    def _store_version(
        self, context: _DeploymentContext, definitions: Definitions, process: Process
    ) -> tuple[ProcessDefinition, bool]:
        """Store a new version of a process unless it is unchanged. Return the version and whether it is new."""
        tx = self._tx
        bundle = build_bundle(definitions.file, process, context.files)
        bundle_hash = bundle.sha256
        newest = tx.connection.execute(_LATEST, {"process": process.id}).first()
        if newest is not None and newest.bundle_hash == bundle_hash:
            return definition_view(newest), False
        row: dict[str, Any] = {
            "deployment_id": context.deployment_id,
            "key": process.id,
            "version": (newest.version if newest is not None else 0) + 1,
            "version_tag": context.version_tag or process.version_tag,
            "name": process.name,
            "bundle_hash": bundle_hash,
            "file": definitions.file,
            "deployed_at": tx.now,
            "author": context.author,
            "note": context.note,
            # Jobs of this version see all variables in scope, and not only those of their input mappings.
            "jobs_see_scope": True,
        }
        definition_id: int = tx.connection.execute(_INSERT_DEFINITION, row).scalar_one()
        tx.deployed_definition_ids.append(definition_id)
        for name, file in bundle.files.items():
            store_content(tx, file.sha256, file.content)
            file_row = {"name": name, "kind": file.kind, "form_id": file.form_id, "sha256": file.sha256}
            tx.connection.execute(_INSERT_BUNDLE_FILE, {"definition_id": definition_id, **file_row})
        # The normalised names of the user tasks are stored for the inbox search.
        task_names = [
            {"definition_id": definition_id, "element_id": element.id, "words": fold(element.name or element.id)}
            for element in process.elements.values()
            if element.user_task
        ]
        if task_names:
            tx.connection.execute(_INSERT_TASK_NAMES, task_names)
        try:
            replace_start_events(tx, definition_id, process)
        except StepFailed as failure:
            raise DeploymentRejected([_start_event_problem(definitions.file, failure)]) from failure
        actor = tx.actor
        tx.emit(
            DefinitionDeployed(
                at=tx.now,
                actor=actor.id,
                capacity=actor.capacity,
                definition_id=definition_id,
                process_id=process.id,
                version=row["version"],
            )
        )
        return self.get(definition_id), True

    def _limits(self) -> Limits:
        config = self._tx.config
        return Limits(
            max_bytes=config.max_file_bytes,
            max_elements=config.max_elements,
            max_depth=config.max_depth,
            max_name=config.max_name,
        )


def _start_event_problem(file: str, failure: StepFailed) -> Problem:
    return START_EVENT_VALUE.problem(element_id=failure.element_id, file=file, reason=failure.message)


@lru_cache(maxsize=64)
def _displayable_xml(xml: bytes, limits: Limits) -> bytes:
    return in_utf_8(with_layout(xml, limits=limits))
