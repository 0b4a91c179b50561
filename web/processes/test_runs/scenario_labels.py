"""Describes a draft's scenarios: whether each still gives its accepted result, and what has changed.

A scenario is a saved test run of a process draft, which serves as a regression test.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.formatting import long_date
from saanphaen.workflows.simulation.test_runs.outcomes import DifferenceKind, DraftTestOutcome, OutcomeDifference
from saanphaen.workflows.simulation.test_runs.scenarios import (
    Scenario,
    hash_files,
    scenarios_changed_by_rollback,
    scenarios_of,
)

_DIFFERENCE_MESSAGES: Final[dict[DifferenceKind, LazyString]] = {
    DifferenceKind.OTHER_WAY: _l("The path between the steps has changed"),
    DifferenceKind.DUE: _l("“%(step)s” is due on %(after)s, previously %(before)s"),
    DifferenceKind.ENDS: _l("The process ends now, on %(after)s"),
    DifferenceKind.ENDS_NOT: _l("The process no longer ends; previously it ended on %(before)s"),
    DifferenceKind.END_MOVED: _l("The process ends on %(after)s, previously %(before)s"),
}
_END_DIFFERENCES: Final = (DifferenceKind.ENDS, DifferenceKind.ENDS_NOT, DifferenceKind.END_MOVED)
_STEP_LIST_MESSAGES: Final[dict[DifferenceKind, LazyString]] = {
    DifferenceKind.LEFT_OUT: _l("Not reached any more: %(steps)s"),
    DifferenceKind.REACHED: _l("Reached now: %(steps)s"),
}


@dataclass(frozen=True, slots=True)
class ScenarioRow:
    """A scenario as pages show it."""

    id: int
    name: str
    is_played: bool  # The scenario was replayed with the draft's current files.
    changes: Sequence[str]
    # Identifies the result that the page shows, so that the user accepts only that result.
    version: str
    outcome: DraftTestOutcome


def build_scenario_rows(read: Reading, draft_id: int) -> list[ScenarioRow]:
    """Return the scenarios of a draft."""
    scenarios = scenarios_of(read.session, draft_id)
    files_hash = hash_files(read.drafts.files(draft_id)) if scenarios else ""
    return [_scenario_row(scenario, is_played=scenario.played_with == files_hash) for scenario in scenarios]


def scenarios_undone_by_rollback(read: Reading, definition_id: int) -> list[ScenarioRow]:
    """Return the scenarios that no longer apply after reverting to a version."""
    return [_scenario_row(scenario, is_played=True) for scenario in scenarios_changed_by_rollback(read, definition_id)]


def _scenario_row(scenario: Scenario, *, is_played: bool) -> ScenarioRow:
    return ScenarioRow(
        scenario.id,
        scenario.name,
        is_played,
        difference_sentences(scenario.differences),
        scenario.version,
        scenario.latest_outcome,
    )


def difference_sentences(differences: Sequence[OutcomeDifference]) -> list[str]:
    """Describe how a result differs: first its end, then the lost and new steps as lists, then the rest."""
    ends = [difference for difference in differences if difference.difference_kind in _END_DIFFERENCES]
    rest = [
        difference
        for difference in differences
        if difference.difference_kind not in (*_END_DIFFERENCES, *_STEP_LIST_MESSAGES)
    ]
    steps = {
        kind: [difference.step for difference in differences if difference.difference_kind is kind]
        for kind in _STEP_LIST_MESSAGES
    }
    step_lists = [
        str(_STEP_LIST_MESSAGES[kind]) % {"steps": ", ".join(names)} for kind, names in steps.items() if names
    ]
    return [*map(_describe_difference, ends), *step_lists, *map(_describe_difference, rest)]


def _describe_difference(difference: OutcomeDifference) -> str:
    if difference.difference_kind is DifferenceKind.UNDONE:
        number = difference.count
        return str(ngettext("%(num)d step cannot be done any more", "%(num)d steps cannot be done any more", number))
    days = {"before": long_date(difference.before), "after": long_date(difference.after)}
    return str(_DIFFERENCE_MESSAGES[difference.difference_kind]) % {"step": difference.step, **days}
