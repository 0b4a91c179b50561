"""Fills in the forms for holidays, working hours and the calendar of a cycle."""

from __future__ import annotations

import datetime as dt
import re
from html import unescape

from saanphaen.workflows.core.calendar import day_of
from tests.support.product import Product
from tests.web.plans.cycles.board import CYCLE

RESCHEDULE_URL = f"/cycles/{CYCLE}/calendar/reissue"


def a_day(product: Product, after: int = 2, **changed: str) -> dict[str, str]:
    """Fill in the form of a day off on a coming weekday."""
    day = day_of(product.clock.now()) + dt.timedelta(days=after)
    while day.weekday() > 4:
        day += dt.timedelta(days=1)
    parts = {"day": str(day.day), "month": str(day.month), "year": str(day.year + 543)}
    typed = {f"v:date:{name}": value for name, value in parts.items()}
    return typed | {"v:name": "วันหยุดพิเศษทดสอบ", "v:kind": "special", "v:area": "TH", "v:source": "มติ ครม."} | changed


def hours(product: Product, area: str) -> dict[str, str]:
    """Fill in the form of working hours: from today on it is closed, and over, at 15:30."""
    begins = product.clock.now()
    parts = {"day": str(begins.day), "month": str(begins.month), "year": str(begins.year + 543)}
    return {f"v:valid_from:{name}": value for name, value in parts.items()} | {
        "v:area": area,
        "v:opens:time": "08:00",
        "v:closes:time": "15:30",
        "v:due_at": "business",
        "v:note": "คำสั่งจังหวัด",
    }


def seen(page: str) -> str:
    """Return what the form remembers of what was looked at."""
    found = re.search(r'name="seen" value="(\d+)"', page)
    assert found, page
    return found[1]


def new_cycle(**changes: str | list[str]) -> dict[str, str | list[str]]:
    return {
        "v:fiscal_year": "2572",
        "v:kind": "revision",
        "v:plan_from": "2571",
        "v:plan_to": "2575",
        "v:cabinet_verb": "approve_with_observations",
        "v:notice_days": "3",
        "unit": ["TH-52"],
        **changes,
    }


def wanted(**changes: str) -> dict[str, str]:
    return {
        "v:step": "work_plan",
        "v:unit": "*",
        "v:due:day": "20",
        "v:due:month": "3",
        "v:due:year": "2569",
        "v:reason": "อุทกภัยในพื้นที่",
        "v:order_ref": "มติ ครม. 10 มีนาคม 2569",
        **changes,
    }


def shown_effects(page: str) -> str:
    return unescape(page.split('name="effects" value="')[1].split('"', maxsplit=1)[0])
