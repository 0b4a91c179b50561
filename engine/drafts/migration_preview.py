"""Previews whether running instances could migrate to a draft's process, without writing anything.

A draft is an editable copy of a process that is not deployed yet. The normal migration service is run against a
temporary version that stands for the draft. A `Bundle` is one process with its files.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.migration.plan import APPROVAL_QUESTIONS, MigrationPlan, MigrationVerdict, Obstacle
from saanphaen.engine.migration.service import Migrations
from saanphaen.engine.migration.version_analysis import VersionAnalysis
from saanphaen.engine.services.bundles import Bundle
from saanphaen.engine.services.starting import find_version
from saanphaen.engine.services.stuck_versions import StuckVersions
from saanphaen.engine.views import Instance, ProcessDefinition

_DRAFT_DEFINITION_ID: Final = 0
"""The placeholder ID of the draft's version, which no deployed version has."""


class DraftMigration:
    """Tests whether instances could migrate to a draft's process with the automatically proposed mapping."""

    def __init__(self, tx: Transaction, bundle: Bundle, together: Sequence[Bundle]) -> None:
        """Prepare the preview. `together` holds all processes of the draft, which are deployed together."""
        self.process = bundle.process
        drafted = ProcessDefinition(
            id=_DRAFT_DEFINITION_ID,
            key=self.process.id,
            version=0,
            version_tag=None,
            name=bundle.process.name,
            bundle_hash="",
            file=bundle.file,
            deployed_at=tx.now,
            author=tx.actor.id,
            note="",
            deployment_id=0,
        )
        forms = {file.form_id: file.content for file in bundle.files.values() if file.form_id is not None}
        self._migrations = _MigrationsToDraft(
            tx.with_models(tx.models.with_draft(drafted, bundle.process, forms)), self.process.id, together
        )
        self._plans: dict[int, MigrationPlan] = {}

    def try_out(self, instance: Instance) -> MigrationVerdict:
        """Return whether an instance could migrate, with running timers kept and new timers started afresh.

        Raises:
            InstanceNotFound: The instance no longer exists.
        """
        plan = self._plans.get(instance.definition_id)
        if plan is None:
            plan = self._migrations.propose(instance.definition_id, _DRAFT_DEFINITION_ID)
        self._plans[instance.definition_id], verdict = self._migrations.try_with_default_times(plan, instance.id)
        # The choices for approvals are made when somebody migrates, so they do not hold an instance back.
        obstacles = tuple(obstacle for obstacle in verdict.obstacles if obstacle.code not in APPROVAL_QUESTIONS)
        return replace(verdict, obstacles=obstacles)


class _MigrationsToDraft(Migrations):
    """A migration service that treats the draft's processes as if they were deployed."""

    def __init__(self, tx: Transaction, process_id: str, draft_bundles: Sequence[Bundle]) -> None:
        super().__init__(tx)
        self._process_id = process_id
        # Finds the steps at which an instance would get stuck in the new versions.
        self._stuck = StuckVersions(tx, draft_bundles)
        self._draft_versions = {bundle.process.id: self._draft_version(bundle) for bundle in draft_bundles}
        self._analysed[_DRAFT_DEFINITION_ID] = self._draft_versions[process_id]

    def _draft_version(self, bundle: Bundle) -> VersionAnalysis:
        forms = {file.form_id: file.content for file in bundle.files.values()}
        return VersionAnalysis(bundle.process, forms.__getitem__, self._drafted_callee, self._tx.ports.reserved)

    def _drafted_callee(self, element: Element) -> VersionAnalysis | None:
        """Return the process that a call activity calls, preferring the draft's version to a deployed one."""
        call = element.call
        if (
            call is not None
            and call.binding in ("latest", "deployment")
            and call.process_id.text in self._draft_versions
        ):
            return self._draft_versions[call.process_id.text]
        return self._callee(_DRAFT_DEFINITION_ID, element)

    @override
    def _stuck_path_obstacles(self, version: int | str) -> tuple[Obstacle, ...]:
        return super()._stuck_path_obstacles(self._process_id if version == _DRAFT_DEFINITION_ID else version)

    @override
    def _deployment_bound_version(self, caller: int, process_id: str) -> int:
        return _DRAFT_DEFINITION_ID if process_id in self._draft_versions else find_version(self._tx, process_id)
