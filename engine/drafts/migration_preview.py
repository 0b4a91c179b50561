"""Whether running instances could go over to a process that is only drafted: nothing is written."""

from __future__ import annotations

from typing import Final

from typing_extensions import override

from engine.execution.transaction import Transaction
from engine.migration.plan import MigrationPlan, MigrationVerdict, ObstacleCode, TimeChoice
from engine.migration.service import Migrations
from engine.services.bundles import Bundle
from engine.services.starting import find_version
from engine.views import Instance, ProcessDefinition

_DRAFTED: Final = 0
"""The id of the drafted version: no deployed one has it."""

_CHOICES: Final = (
    (ObstacleCode.TIME_UNDECIDED, TimeChoice.KEEP),
    (ObstacleCode.NOTHING_TO_KEEP, TimeChoice.RESTART),
)


class DraftMigration:
    """Tries out whether instances could go over to a drafted process, by the places that propose themselves."""

    def __init__(self, tx: Transaction, bundle: Bundle, together: frozenset[str]) -> None:
        """Args: `together` are the processes of the draft, which would be deployed with this one."""
        self.process = bundle.process
        drafted = ProcessDefinition(
            id=_DRAFTED,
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
        self._migrations = _ToDraft(tx.knowing(tx.models.beside(drafted, bundle.process)), together)
        self._plans: dict[int, MigrationPlan] = {}

    def try_out(self, instance: Instance) -> MigrationVerdict:
        """Return whether an instance could go over, if the times that run there are kept; new ones begin anew.

        Raises:
            InstanceNotFound: There is none any more.
        """
        plan = self._plans.get(instance.definition_id)
        if plan is None:
            plan = self._migrations.propose(instance.definition_id, _DRAFTED)
        verdict = self._migrations.try_out(plan, instance.id)
        for code, choice in _CHOICES:
            open_times = {found.to: choice for found in verdict.obstacles if found.code is code}
            if open_times:
                plan = plan.edited(times=open_times)
                verdict = self._migrations.try_out(plan, instance.id)
            if choice is TimeChoice.KEEP:  # what is decided here is as good for the next one
                self._plans[instance.definition_id] = plan
        return verdict


class _ToDraft(Migrations):
    def __init__(self, tx: Transaction, together: frozenset[str]) -> None:
        super().__init__(tx)
        self._together = together

    @override
    def _called_from(self, caller: int, process_id: str) -> int:
        return _DRAFTED if process_id in self._together else find_version(self._tx, process_id)
