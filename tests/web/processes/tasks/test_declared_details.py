"""A request for one detail runs only the contributors that declare it, so each declaration must match its templates."""

from __future__ import annotations

import inspect
import re
from types import CodeType

from jinja2 import ChoiceLoader, DictLoader
from lxml import html

from saanphaen.web.core.task_panels.slots import Contribution
from tests.support.plans.drafting import LAMPANG


def templates_of(function, seen):
    """Return the templates that a contributor names, also through helpers that return a contribution."""
    if function in seen:
        return set()
    seen.add(function)
    found, codes = set(), [function.__code__]
    for code in codes:
        codes += [constant for constant in code.co_consts if isinstance(constant, CodeType)]
        for value in (*code.co_consts, *map(function.__globals__.get, code.co_names)):
            if isinstance(value, str) and value.endswith(".html"):
                found.add(value)
            elif inspect.isfunction(value) and "Contribution" in str(value.__annotations__.get("return")):
                found |= templates_of(value, seen)
    return found


def details_in(app, template):
    source = app.jinja_env.loader.get_source(app.jinja_env, template)[0]
    found = {name.strip('"') for name in re.findall(r"\bdetail\(\s*([^,)]+)", source)}
    return found.union(*(details_in(app, included) for included in re.findall(r'include "([^"]+)"', source)))


def test_each_contributor_declares_the_details_that_its_templates_fill(shared_product):
    app = shared_product.app
    for entry in app.extensions["saanphaen"].panels.contributors:
        templates = templates_of(entry.contributor, set())

        assert templates, entry.contributor
        assert entry.details == set().union(*(details_in(app, template) for template in templates)), entry.contributor


def test_a_detail_runs_no_other_contributor_and_a_closed_one_loads_nothing(drafting, monkeypatch):
    calls = []

    def contributor(_read, _task):
        calls.append("contributor")
        return Contribution("counted.html", load=lambda: calls.append("load"))

    drafting.app.extensions["saanphaen"].panels.contribute(contributor, order=1, details=["remarks"])
    template = DictLoader({"counted.html": '{% call detail("remarks", "counted") %}{{ load() }}{% endcall %}'})
    monkeypatch.setattr(drafting.app.jinja_env, "loader", ChoiceLoader([template, drafting.app.jinja_env.loader]))

    planner, url = drafting.browser("demo-th52-planner"), f"/tasks/{drafting.task(LAMPANG, 'draft').id}"

    history = planner.get(f"{url}?detail=history", headers={"HX-Request": "true", "HX-Target": "detail-history"})

    assert html.fromstring(history.text).get("data-detail") == "history"
    assert calls == []
    assert planner.client.get(url).status_code == 200
    assert calls == ["contributor"]
    assert planner.get(f"{url}?detail=remarks").status_code == 200
    assert calls == ["contributor", "contributor", "load"]
