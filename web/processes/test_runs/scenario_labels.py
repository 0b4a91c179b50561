"""Describes a draft's scenarios: whether each still gives its accepted result, and what has changed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import lazy_gettext as _l

from web.core.composition import Reading
from web.core.text.formatting import long_date
from workflows.simulation.test_runs.outcomes import Difference, What
from workflows.simulation.test_runs.scenarios import Scenario, name_of_files, scenarios_of, undone_scenarios

_WORDS: Final[dict[What, LazyString]] = {
    What.OTHER_WAY: _l("The path between the steps has changed"),
    What.DUE: _l("“%(step)s” is due on %(after)s, previously %(before)s"),
    What.ENDS: _l("The process ends now, on %(after)s"),
    What.ENDS_NOT: _l("The process no longer ends; previously it ended on %(before)s"),
    What.END_MOVED: _l("The process ends on %(after)s, previously %(before)s"),
}
_ENDS: Final = (What.ENDS, What.ENDS_NOT, What.END_MOVED)
_TOGETHER: Final[dict[What, LazyString]] = {
    What.LEFT_OUT: _l("Not reached any more: %(steps)s"),
    What.REACHED: _l("Reached now: %(steps)s"),
}


@dataclass(frozen=True, slots=True)
class ScenarioLine:
    """A scenario as pages show it."""

    id: int
    name: str
    is_played: bool  # The scenario was replayed with the draft's current files.
    changes: Sequence[str]
    version: str


def scenario_lines(read: Reading, draft_id: int) -> list[ScenarioLine]:
    """Return the scenarios of a draft."""
    scenarios = scenarios_of(read.session, draft_id)
    files = name_of_files(read.drafts.files(draft_id)) if scenarios else ""
    return [_line(scenario, is_played=scenario.played_with == files) for scenario in scenarios]


def undone_lines(read: Reading, definition_id: int) -> list[ScenarioLine]:
    """Return the scenarios that no longer apply after reverting to a version."""
    return [_line(scenario, is_played=True) for scenario in undone_scenarios(read, definition_id)]


def _line(scenario: Scenario, *, is_played: bool) -> ScenarioLine:
    return ScenarioLine(
        scenario.id, scenario.name, is_played, difference_sentences(scenario.differences), scenario.version
    )


def difference_sentences(differences: Sequence[Difference]) -> list[str]:
    """Describe how a result differs: first its end, then the lost and new steps as lists, then the rest."""
    ends = [difference for difference in differences if difference.what in _ENDS]
    rest = [difference for difference in differences if difference.what not in (*_ENDS, *_TOGETHER)]
    steps = {kind: [difference.step for difference in differences if difference.what is kind] for kind in _TOGETHER}
    step_lists = [str(_TOGETHER[kind]) % {"steps": ", ".join(names)} for kind, names in steps.items() if names]
    return [*map(_sentence, ends), *step_lists, *map(_sentence, rest)]


def _sentence(difference: Difference) -> str:
    if difference.what is What.UNDONE:
        number = difference.count
        return str(ngettext("%(num)d step cannot be done any more", "%(num)d steps cannot be done any more", number))
    days = {"before": long_date(difference.before), "after": long_date(difference.after)}
    return str(_WORDS[difference.what]) % {"step": difference.step, **days}
