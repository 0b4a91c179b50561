"""The engine's migration methods. Each is one unit of work, documented in full at the service it calls."""

from __future__ import annotations

from saanphaen.engine.arguments import checks_arguments
from saanphaen.engine.migration.plan import MigrationPlan, MigrationPromise, MigrationVerdict
from saanphaen.engine.ports import SYSTEM, Actor
from saanphaen.engine.process_engine.units import Units
from saanphaen.engine.views import Instance


@checks_arguments
class MigrationVerbs(Units):
    """The `ProcessEngine` methods that migrate running instances to another process version."""

    def plan_migration(self, process_id: str, source: int, target: int) -> MigrationPlan:
        """Return a suggested migration plan between two version numbers. See :meth:`.Migrations.propose`."""
        return self._read(lambda uow: uow.migrations.between(process_id, source, target))

    def try_migration(self, plan: MigrationPlan, instance_id: str) -> MigrationVerdict:
        """Preview a migration without changing anything. The verdict lists its effects or its obstacles."""
        return self._read(lambda uow: uow.migrations.try_out(plan, instance_id))

    def migrate(
        self,
        plan: MigrationPlan,
        instance_id: str,
        *,
        reason: str = "",
        actor: Actor | str = SYSTEM,
        promise: MigrationPromise | None = None,
    ) -> MigrationVerdict:
        """Migrate an instance, unless the returned verdict has obstacles. See :meth:`.Migrations.migrate`."""
        return self._run_command(
            actor, lambda uow: uow.migrations.migrate(plan, instance_id, reason=reason, promise=promise)
        )

    def undo_migration(self, instance_id: str, *, reason: str = "", actor: Actor | str = SYSTEM) -> Instance:
        """Undo an instance's last migration, if it has not advanced since. See :meth:`.Migrations.undo`."""
        return self._run_command(actor, lambda uow: uow.migrations.undo(instance_id, reason=reason))
