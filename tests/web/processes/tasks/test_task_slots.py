"""The fixed layout of the task page: what features can contribute, and what loads on demand."""

from jinja2 import ChoiceLoader, DictLoader
from lxml import html

from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.task_panels.slots import Contribution


def with_templates(office, **templates):
    environment = office.app.jinja_env
    own = DictLoader({f"{name}.html": source for name, source in templates.items()})
    environment.loader = ChoiceLoader([own, environment.loader])
    return office.app.extensions[EXTENSION].panels


def contribute(office, source, **context):
    with_templates(office, feature=source).contribute(lambda *_: Contribution("feature.html", context), order=0)


def opened(office, task, query="", **options):
    answer = office.browser("somchai").client.get(f"/tasks/{task.id}{query}", **options)
    assert answer.status_code == 200
    return html.fromstring(answer.text)


def test_a_feature_gets_five_facts_and_no_panel(office):
    source = "<p id='own'></p>{% for n in range(7) %}{% call fact('n' ~ n) %}{{ context.text }}{{ n }}{% endcall %}"
    contribute(office, source + "{% endfor %}", text="<b>")

    page = opened(office, office.start(), "?detail=about")

    assert page.xpath("//*[@data-facts]/li/text()") == [f"<b>{number}" for number in range(5)]
    assert page.xpath("//*[@data-detail='about']//*[@data-n5 or @data-n6]/text()") == ["<b>5", "<b>6"]
    assert not page.xpath("//*[@id='own']")


def test_concerns_are_ordered_and_only_notes_collapse(office):
    source = "{% for one in context.all %}{% call concern(one, 'c') %}{{ loop.index }}{% endcall %}{% endfor %}"
    contribute(
        office, source, all=["note", "warning", "blocking", "warning", "blocking", "blocking", "blocking", "note"]
    )

    (concerns,) = opened(office, office.start()).xpath("//*[@data-concerns][following::*[@name='v:title']]")

    assert concerns.xpath("ul/li/div/text()") == ["3", "5", "6", "7", "2", "4"]
    assert concerns.xpath("details//li/div/text()") == ["1", "8"]


def test_a_detail_is_computed_on_demand_and_opens_with_or_without_scripts(office):
    calls, task = [], office.start()
    source = "{% call detail('proof', 'costly') %}{{ context.load() }}{% endcall %}"
    contribute(office, source, load=lambda: calls.append(1) or "loaded")

    first = opened(office, task)
    assert first.xpath("//*[@data-detail]/@data-detail") == ["history", "diagram", "proof", "about"]
    assert (calls, first.xpath("//details[@data-detail]")) == ([], [])
    assert first.xpath("//*[@id='open-proof']/@href") == [f"/tasks/{task.id}?detail=proof#detail-proof"]

    whole = opened(office, task, "?detail=proof")
    part = opened(office, task, "?detail=proof", headers={"HX-Request": "true", "HX-Target": "detail-proof"})
    assert whole.xpath("//details/@data-detail") == ["proof"]
    assert (part.tag, part.xpath("string(//*[@data-costly])")) == ("details", "loaded")
    assert not opened(office, task, "?detail=unknown").xpath("//details[@data-detail]")
    assert office.engine.task(task.id).assignee is None
