"""Ends the public release that shows a withdrawn entry, and refuses if an evaluation or a check rests on the entry."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.evaluation.models import Evaluation
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import budget_access_of
from saanphaen.workflows.budget.monitoring.releases.commands import end_year_release
from saanphaen.workflows.budget.monitoring.releases.notifications import ask_to_release_again
from saanphaen.workflows.budget.monitoring.releases.preview import build_snapshot
from saanphaen.workflows.budget.monitoring.releases.queries import current_release, load_release_snapshot
from saanphaen.workflows.budget.monitoring.releases.snapshot import ReleaseSnapshot
from saanphaen.workflows.budget.monitoring.visits.checks import load_completion_checks
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.withdrawals.errors import CheckRestsOnEntry, EvaluationRestsOnEntry, PlannerMustWithdraw
from saanphaen.workflows.core.calendar import day_of


class StatedResults:
    """What has been stated about a year's results since an entry. Create it before the entry is withdrawn."""

    def __init__(self, uow: UnitOfWork, year: BudgetYear, since: dt.datetime, project_ids: Collection[int]) -> None:
        self._uow = uow
        self._year = year
        self._project_ids = project_ids
        session = uow.session
        release = current_release(session, year.id)
        self._release = release if release and release.recorded_at >= since else None
        evaluations = select(Evaluation.concluded_on).where(
            Evaluation.unit == year.unit,
            Evaluation.first_year <= year.fiscal_year,
            Evaluation.last_year >= year.fiscal_year,
            Evaluation.concluded_on.is_not(None),
            Evaluation.recorded_at >= since,
        )
        self._evaluated_on = session.scalar(evaluations.order_by(Evaluation.id).limit(1))
        self._before = self._snapshot() if self._release or self._evaluated_on else None
        self._checks = self._answered_checks()

    def settle(self, reason: str) -> None:
        """End a release that shows the entry, or raise `EntryInUse`."""
        remaining = self._answered_checks() if self._checks else {}
        for visit, name in self._checks.items():
            if visit not in remaining:
                raise CheckRestsOnEntry(name=name, day=visit.visited_on)
        if self._before is None:
            return
        after = self._snapshot()
        changed = _differences(self._before, after)
        if changed and self._evaluated_on:
            raise EvaluationRestsOnEntry(day=self._evaluated_on)
        if self._release is None or self._release.ended_at:
            return
        # A newer report may have replaced the entry's figures in the ledger, but not in the release.
        outdated = _differences(load_release_snapshot(self._uow.session, self._release), after)
        if outdated & {*changed, *self._project_ids}:
            if not budget_access_of(self._uow).may_write(self._year.unit):
                raise PlannerMustWithdraw
            lock_year(self._uow, self._year.id)
            end_year_release(self._uow, self._release, reason)
            ask_to_release_again(self._uow, self._release)

    def _snapshot(self) -> ReleaseSnapshot:
        return build_snapshot(self._uow.session, self._year, day_of(self._uow.now))

    def _answered_checks(self) -> dict[Visit, str]:
        """Return the visits that answer a check after completion, each with its project's name."""
        answers = select(Visit.id).filter_by(year_id=self._year.id).where(Visit.check_years.is_not(None))
        if not self._uow.session.scalar(answers.limit(1)):
            return {}
        checks = load_completion_checks(self._uow.session, [self._year.id], day_of(self._uow.now))
        return {check.visit: check.project.name for check in checks if check.visit}


def _differences(first: ReleaseSnapshot, second: ReleaseSnapshot) -> set[int | None]:
    """Return the ids of the projects that differ, and None if the money outside them does."""
    old, new = (
        {None: snapshot.outside, **{project.id: project for project in snapshot.projects}}
        for snapshot in (first, second)
    )
    return {key for key in old.keys() | new.keys() if old.get(key) != new.get(key)}
