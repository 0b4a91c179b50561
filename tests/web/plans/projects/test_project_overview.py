"""A project opens from the grid as a page to read, which leads to its form."""

from __future__ import annotations

from lxml import html

from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Money
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import texts_at
from tests.support.plans.writing_pages import PAGE, Window, plan


def test_the_grid_leads_to_the_overview_and_its_action_to_the_form(drafting):
    plan(
        drafting,
        Item(uid="p", body=Project(name="Weir", reason="Drought")),
        Item(uid="a", parent="p", body=Activity(name="Build", money=(Money(year=2029, satang=500_000),))),
        Item(uid="i", parent="p", body=Indicator(name="Irrigated area")),
    )
    planner = drafting.browser(PLANNER)
    (url,) = html.fromstring(planner.get(PAGE.removesuffix("/p")).text).xpath("//*[@data-row-link]/@href")
    page = planner.get(url)
    assert "Drought" in texts_at(page, "//main//dd")
    assert texts_at(page, "//*[@data-budget]/tfoot//td") == ["–", "5,000", "–", "–", "–", "5,000"]
    assert texts_at(page, "//*[@data-indicators]//h3") == ["Irrigated area"]
    assert html.fromstring(page.text).xpath("//main//*[contains(@class, 'btn-primary')]/@href") == [PAGE]


def test_the_form_explains_a_refused_amount_or_year_at_its_input(drafting):
    plan(drafting, Item(uid="p", body=Project(name="Weir")))
    planner = drafting.browser(PLANNER)
    window = Window(planner)
    amount = f"{window.activities[0]}:money.2028/0"
    window.save({amount: "a lot", "total": "0", "first_year": "2028", "last_year": "soon"})
    errors = html.fromstring(planner.get(PAGE).text).xpath("//*[@class='field-error'][text()]/@id")
    assert errors == [f"error:{amount}", "error:last_year"]
