"""Reads the audit pages and the exported audit trail, and alters records for them to detect."""

from __future__ import annotations

import io
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

from lxml import html
from sqlalchemy import text
from werkzeug.test import TestResponse

from saanphaen.web.administration.audit.anchors import verify
from tests.acceptance.story import Story
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words_at
from tests.support.plans.drafting import LAMPANG
from tests.support.product import Product
from tests.support.web import Browser

SAME = "ไม่พบข้อแตกต่าง"


def exported(story: Story, kind: str) -> list[dict[str, Any]]:
    """Read lines as an outsider does."""
    assert not story.engine.verify_audit().findings
    file = io.BytesIO()
    story.engine.export_history(file)
    lines = [json.loads(line.partition(b" ")[2]) for line in file.getvalue().splitlines()]
    found = [json.loads(row[7]) | {"by": row[4], "at": row[6]} for row in lines if row[5] == kind]
    return sorted(found, key=lambda event: event.get("decision", 0))


def found(page: TestResponse) -> list[str]:
    return [" ".join(row.text_content().split()) for row in html.fromstring(page.text).xpath("//*[@data-found]/li")]


def search(auditor: Browser, below: str = "", **typed: str) -> list[str]:
    query = "&".join(f"v:{key.replace('_', ':')}={value}" for key, value in typed.items())
    page = auditor.get(f"/audit{below}?{query}")
    assert page.status_code == 200, words_at(page, '//*[@class="error-summary"]')
    return found(page)


def report(product: Product) -> dict[str, str]:
    page = html.fromstring(product.browser(AUDITOR).get(f"/audit/plans/{LAMPANG}").text)
    parts = page.xpath('//main//section | //*[@id="differences" or @id="unfounded"]')
    return {
        (part.get("id") or part.get("aria-labelledby")).removesuffix("-title"): " ".join(part.text_content().split())
        for part in parts
    }


def behind_the_back(product: Product, *statements: str) -> None:
    with product.engine.unit_of_work() as uow:
        guards = "SELECT name FROM sqlite_master WHERE type = 'trigger' AND tbl_name LIKE 'plan_%'"
        for name in uow.session.scalars(text(guards)).all():
            uow.session.execute(text(f"DROP TRIGGER {name}"))
        for statement in statements:
            uow.session.execute(text(statement))


def outsider(folder: Path, *keys: Path | str) -> subprocess.CompletedProcess[str]:
    """Run the auditors' `verify.py`, by default with the keys in the folder."""
    arguments = [folder, *(keys or folder.glob("*.pub"))]
    return subprocess.run([sys.executable, verify.__file__, *arguments], capture_output=True, text=True, check=False)
