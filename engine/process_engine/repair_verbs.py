"""The engine's repair methods. Each is one unit of work, documented in full at the service it calls."""

from __future__ import annotations

from abc import abstractmethod
from contextlib import AbstractContextManager

from saanphaen.engine.arguments import checks_arguments
from saanphaen.engine.ports import SYSTEM, Actor
from saanphaen.engine.process_engine.units import Units
from saanphaen.engine.repair.plan import RepairPlan, RepairRefused, RepairVerdict
from saanphaen.engine.unit_of_work import UnitOfWork


@checks_arguments
class RepairVerbs(Units):
    """The `ProcessEngine` methods that repair running instances."""

    @abstractmethod
    def trying(self, actor: Actor | str = SYSTEM) -> AbstractContextManager[UnitOfWork]:
        """Open a unit of work for a dry run. Leaving the block rolls everything back."""

    def preview_repair(self, plan: RepairPlan, *, actor: Actor | str = SYSTEM) -> RepairVerdict:
        """Preview a repair without changing anything. The verdict lists its effects or its obstacles."""
        with self.trying(actor) as uow:
            try:
                return uow.repairs.carry_out(plan, reason="")
            except RepairRefused as refused:
                return refused.verdict

    def repair(self, plan: RepairPlan, *, reason: str, actor: Actor | str = SYSTEM) -> RepairVerdict:
        """Apply a repair plan, or raise `RepairRefused`. See :meth:`.Repairs.carry_out`."""
        return self._run_command(actor, lambda uow: uow.repairs.carry_out(plan, reason=reason))
