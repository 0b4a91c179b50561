"""Opens every page about a plan. The pages come from the routes, so new ones are included."""

from __future__ import annotations

from collections.abc import Iterator

from lxml import html
from sqlalchemy import select

from saanphaen.workflows.plans.models import PlanStep
from tests.support.product import Product
from tests.support.web import Browser

_LISTS = ("/tasks?tab=waiting", "/tasks?tab=done", "/notifications", "/plans", "/deadlines", "/deadlines/calendar")


def pages_about(product: Product, who: Browser, key: str, *, open_only: bool) -> Iterator[tuple[str, html.HtmlElement]]:
    """Yield address and page; with `open_only` just the plan, the lists and the pages of its open tasks."""
    cycle, unit = key.split("/")
    with product.engine.reading() as read:
        steps = read.session.scalars(select(PlanStep).where(PlanStep.document_id.is_not(None))).all()
        tasks = {
            step.element_id + str(step.actor): step.task_id for step in steps
        }  # of the offices that were silent, one
        opinions = [step.task_id for step in steps if step.element_id == "give_opinion"]
    numbers = [open_task.id for open_task in product.engine.tasks(business_key=key)] if open_only else tasks.values()
    addresses = [f"/plans/{key}?tab=all", *_LISTS]
    known = {"cycle": cycle, "code": cycle, "unit": unit}
    routes = product.app.url_map.bind("localhost")
    for rule in product.app.url_map.iter_rules():
        is_page = "GET" in (rule.methods or ()) and not rule.rule.endswith(".bpmn")
        if not (is_page and rule.arguments and rule.arguments <= {*known, "task_id"}):
            continue
        if rule.endpoint == "tasks.show" or not open_only:
            some = numbers if rule.endpoint == "tasks.show" else opinions  # what hangs on a task is alike for all
            for task in some if "task_id" in rule.arguments else [""]:
                values = {name: (known | {"task_id": task})[name] for name in rule.arguments}
                addresses.append(routes.build(rule.endpoint, values))
    for address in addresses:
        answer = who.get(address)
        assert answer.status_code < 500, address
        if answer.status_code == 200 and answer.mimetype == "text/html" and answer.text.strip():
            yield address, html.fromstring(answer.text)
