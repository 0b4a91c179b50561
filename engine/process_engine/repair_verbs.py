"""The verbs of repairs, each one unit of work; what they promise in full is told at the services they call."""

from __future__ import annotations

from abc import abstractmethod
from contextlib import AbstractContextManager

from engine.arguments import checks_arguments
from engine.ports import SYSTEM, Actor
from engine.process_engine.units import Units
from engine.repair.plan import RepairPlan, RepairRefused, RepairVerdict
from engine.unit_of_work import UnitOfWork


@checks_arguments
class RepairVerbs(Units):
    """An administrator puts running instances right."""

    @abstractmethod
    def trying(self, actor: Actor | str = SYSTEM) -> AbstractContextManager[UnitOfWork]:
        """All verbs, to see what would come of them; everything is taken back on leaving."""

    def preview_repair(self, plan: RepairPlan, *, actor: Actor | str = SYSTEM) -> RepairVerdict:
        """Tell what a repair would do to a run, or why it cannot be done; nothing is changed."""
        with self.trying(actor) as uow:
            try:
                return uow.repairs.carry_out(plan, reason="")
            except RepairRefused as refused:
                return refused.verdict

    def repair(self, plan: RepairPlan, *, reason: str, actor: Actor | str = SYSTEM) -> RepairVerdict:
        """Repair a run, unless something is in the way; see `Repairs.carry_out`."""
        return self._do(actor, lambda uow: uow.repairs.carry_out(plan, reason=reason))
