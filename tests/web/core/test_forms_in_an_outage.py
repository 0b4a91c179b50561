"""A form submitted during a database outage keeps its input, and the response says whether it was saved."""

from __future__ import annotations

import html
import io
import re
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from sqlalchemy.exc import OperationalError
from werkzeug.datastructures import MultiDict

from saanphaen.engine import DatabaseUnavailable
from saanphaen.engine.store.outages import ServerSilent
from saanphaen.engine.store.postgresql import PostgresDialect
from saanphaen.web.core.composition import unit_of_work
from saanphaen.web.core.permissions.route_guards import public
from tests.support.web import Office

TYPED = 'แผน "ลำปาง" <ฉบับ> & ทบทวน'
FORM = {"v:title": TYPED, "outcome": "submit", "once": "0123456789abcdef0123456789abcdef"}
MAY_BE_SAVED = "อาจบันทึกขั้นตอนล่าสุดของท่านไว้แล้ว"


@contextmanager
def away(office: Office) -> Iterator[None]:
    def refuse() -> None:
        raise OperationalError("", None, OSError("connection refused"))

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(office.engine._database.connections, "lend", refuse)
        yield


def held(page: str) -> MultiDict[str, str]:
    form = page.partition("<main")[2].partition("</main>")[0]
    found = re.findall(r'<input type="hidden" name="([^"]*)" value="([^"]*)">', form)
    return MultiDict([(name, html.unescape(value)) for name, value in found])


def test_a_task_is_finished_from_the_page_that_told_of_the_outage(office: Office) -> None:
    task, browser = office.taken(), office.browser("somchai")
    address = f"/tasks/{task.id}/complete"
    with away(office):
        page = browser.post(address, FORM)
    assert page.status_code == 503
    assert f'action="{address}"' in page.text
    assert MAY_BE_SAVED not in page.text

    answer = browser.client.post(address, data=held(page.text))

    assert answer.status_code == 303
    assert office.engine.variables(task.instance_id)["title"] == TYPED


def test_files_are_asked_for_again_by_name_and_a_proof_is_not_held(office: Office) -> None:
    task, browser = office.taken(), office.browser("somchai")
    files = {"paper": (io.BytesIO(b"%PDF"), "หนังสือ.pdf"), "none": (io.BytesIO(), "")}

    with away(office):
        page = browser.post(f"/tasks/{task.id}/complete", {**FORM, **files, "proof": "my password"}).text

    assert re.findall(r'type="file" id="[^"]*" name="([^"]*)"', page) == ["paper"]
    assert "โปรดเลือกอีกครั้ง: หนังสือ.pdf" in page
    assert "my password" not in page


def test_a_password_is_never_held_nor_promised_to_be(office: Office) -> None:
    with away(office):
        page = office.browser().post("/sign-in", {"login": "somchai", "password": "my password"})

    assert page.status_code == 503
    assert not held(page.text)
    assert "สิ่งที่พิมพ์" not in page.text.partition("data-error-message")[0]


def test_the_form_of_another_site_gets_no_token(office: Office) -> None:
    """Where files may come, the database is asked before the token is compared."""
    browser = office.browser("somchai")
    takes_files = next(
        rule.rule
        for rule in office.app.url_map.iter_rules()
        if not rule.arguments and hasattr(office.app.view_functions[rule.endpoint], "saanphaen_takes_files")
    )

    with away(office):
        ours = browser.post(takes_files, FORM)
        foreign = browser.client.post(takes_files, data={**FORM, "csrf_token": "guessed"})

    assert (ours.status_code, held(ours.text)["v:title"]) == (503, TYPED)
    assert (foreign.status_code, held(foreign.text)) == (503, MultiDict())


def test_a_commit_without_an_answer_may_have_been_saved_and_counts_once(postgres_url: str) -> None:
    office = Office(postgres_url)
    task, browser = office.taken(), office.browser("somchai")
    address, commit = f"/tasks/{task.id}/complete", PostgresDialect.do_commit

    def unanswered(dialect: PostgresDialect, connection: object) -> None:
        commit(dialect, connection)
        raise ServerSilent

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(PostgresDialect, "do_commit", unanswered)
        page = browser.post(address, FORM)
    saved = office.engine.variables(task.instance_id)["title"]
    again = browser.client.post(address, data=held(page.text))

    office.close()
    assert (page.status_code, saved, again.status_code) == (503, TYPED, 303)
    assert MAY_BE_SAVED in page.text


def test_what_fails_after_the_commit_does_not_deny_it(office: Office) -> None:
    @public
    def act(**_named: object) -> str:
        with unit_of_work():
            pass
        raise DatabaseUnavailable(reason="unreachable")

    task, browser = office.taken(), office.browser("somchai")
    office.app.view_functions["tasks.release"] = act

    assert MAY_BE_SAVED in browser.post(f"/tasks/{task.id}/release").text
