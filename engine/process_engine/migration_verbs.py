"""The verbs of migrations, each one unit of work; what they promise in full is told at the services they call."""

from __future__ import annotations

from engine.arguments import checks_arguments
from engine.migration.plan import MigrationPlan, MigrationVerdict
from engine.ports import SYSTEM, Actor
from engine.process_engine.units import Units
from engine.views import Instance


@checks_arguments
class MigrationVerbs(Units):
    """Running instances go over to another version of their process."""

    def plan_migration(self, process_id: str, source: int, target: int) -> MigrationPlan:
        """Propose which element of one version goes to which of another; no time that runs is decided."""
        return self._read(lambda uow: uow.migrations.between(process_id, source, target))

    def try_migration(self, plan: MigrationPlan, instance_id: str) -> MigrationVerdict:
        """Tell what a plan would do to a run, or why it cannot; nothing is changed."""
        return self._read(lambda uow: uow.migrations.try_out(plan, instance_id))

    def migrate(
        self, plan: MigrationPlan, instance_id: str, *, reason: str = "", actor: Actor | str = SYSTEM
    ) -> MigrationVerdict:
        """Let a run go on in another version, unless something is in the way; see `Migrations.migrate`."""
        return self._do(actor, lambda uow: uow.migrations.migrate(plan, instance_id, reason=reason))

    def undo_migration(self, instance_id: str, *, reason: str = "", actor: Actor | str = SYSTEM) -> Instance:
        """Bring a run back to what it was, while it has not moved on."""
        return self._do(actor, lambda uow: uow.migrations.undo(instance_id, reason=reason))
