"""The choices of the picker. A choice that does not fit the selected data falls back to the first one that does."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from web.plans.baselines import usable_catalogues
from web.plans.block_words import LIVE_VIEWS
from web.plans.workspace import Workspace
from web.text.periods import period_label
from workflows.content.kinds import Issue
from workflows.content.live.building import View, id_parameter, live_of
from workflows.content.live.datasets import cited_measures, current_dataset, list_measures
from workflows.content.live.plan_blocks import PLAN_QUERIES, plan_views
from workflows.content.live.series import compared, offered, own_first
from workflows.data.models import Measure
from workflows.richtext.blocks import Live

_MAX_OPTIONS: Final = 300
_SEARCH_FROM: Final = 20
_MAX_WORDS: Final = 8
_PLAN: Final = "plan"
_LABELS: Final[Mapping[str, LazyString]] = {
    "trend": _l("Over time"),
    "groups": _l("By category"),
    "districts": _l("District by district"),
    "nearby": _l("Compared with nearby provinces and the country"),
    "provinces": _l("All provinces"),
    "money_by_issue": _l("Budget by development issue"),
    "money_by_year": _l("Budget by year"),
    "money_by_office": _l("Budget by office"),
    "money_by_district": _l("Budget by district"),
    "projects": _l("List of projects"),
    **LIVE_VIEWS,
}


class Choice(NamedTuple):
    """One select box."""

    label: str
    options: Mapping[str, str]
    value: str


class Picker:
    """The select boxes for a request, and the query that they describe."""

    def __init__(self, session: Session, space: Workspace, asked: Mapping[str, str]) -> None:
        self._session, self._space, self._asked = session, space, asked
        self._unit = space.document.unit
        self.choices: dict[str, Choice] = {}
        self.search = asked.get("q", "")
        self.live: Live | None = None
        sources = self._sources()
        self.has_search = bool(self.search) or len(sources) > _SEARCH_FROM
        if sources:
            source = self._choose("measure", _("Data"), sources)
            self.live = self._of_plan() if source == _PLAN else self._of_measure(int(source))

    def _sources(self) -> dict[str, str]:
        readable = Measure.catalogue.in_(usable_catalogues(self._unit))
        words = [Measure.name.icontains(word, autoescape=True) for word in self.search.split()[:_MAX_WORDS]]
        chosen = Measure.id == id_parameter(live_of("", "", measure=self._asked.get("measure")), "measure")
        measures = [
            *list_measures(self._session, readable, *words, limit=_MAX_OPTIONS),
            *list_measures(self._session, readable, *words, chosen, limit=1),
        ]
        has_plan = self._space.content is self._space.whole and not words
        sources = {_PLAN: _("Projects and budget of this plan")} if has_plan else {}
        return sources | {str(one.id): f"{one.name} ({one.unit})" if one.unit else one.name for one in measures}

    def _of_plan(self) -> Live:
        query, view = self._query_and_view({query: plan_views(query, self._unit) for query in PLAN_QUERIES})
        issues = {"": _("All")} | {one.uid: one.body.name for one in self._space.content.every(Issue)}
        return live_of(query, view, issue=self._choose("issue", _("Development issue"), issues))

    def _of_measure(self, measure_id: int) -> Live | None:
        dataset = current_dataset(self._session, cited_measures(self._session, self._unit, [measure_id])[measure_id])
        if dataset is None:
            return None
        every = {str(one.series_id): one for one in own_first(dataset, self._unit)}
        listed = [*list(every)[:_MAX_OPTIONS], *every.keys() & {self._asked.get("series", "")}]
        main = every[self._choose("series", _("Area and category"), {key: every[key].label for key in listed})]
        query, view = self._query_and_view(offered(dataset, self._unit, main))
        values = dataset.values(compared(dataset, self._unit, main, query)[:_MAX_OPTIONS])
        periods = sorted({one.period for one in values}, reverse=True)[:_MAX_OPTIONS]
        options = {"": _("Always the latest")} | {one: period_label(one, main.period_kind) for one in periods}
        period = self._choose("period", _("Last period shown"), options)
        return live_of(query, view, measure=measure_id, series=main.series_id, period=period)

    def _query_and_view(self, views: Mapping[str, Sequence[View]]) -> tuple[str, str]:
        query = self._choose("query", _("What to show"), {one: str(_LABELS[one]) for one in views})
        return query, self._choose("view", _("Show as"), {one.value: str(_LABELS[one]) for one in views[query]})

    def _choose(self, name: str, label: str, options: Mapping[str, str]) -> str:
        value = self._asked.get(name, "")
        self.choices[name] = Choice(label, options, value if value in options else next(iter(options)))
        return self.choices[name].value
