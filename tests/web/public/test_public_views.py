"""Every view that needs no sign-in passes the publishing gate, or states why it need not."""

from contextlib import closing
from dataclasses import replace

import pytest
from flask import Response
from lxml import html

from saanphaen.web.api.application import create_api
from saanphaen.web.api.common.authentication import _PUBLIC
from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.core.permissions.route_guards import AccessLevel, declared_access
from saanphaen.web.plans.documents import verification
from saanphaen.web.simulation.demo.views import blueprint as demo_blueprint
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, NUMBER_PLACEHOLDER, PUBLIC_OUTPUT
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.models import Edition
from tests.support.plans.paper_records import LoneOffice, ago

PHONE = "080-000-0123"
NOT_MASKED = {
    "It sends only texts or files that ship with the product.": (
        "static",
        "openapi",
        "docs",
        "demo.components",
        "help.index",
        "help.show",
        "own_addresses.push_worker",
    ),
    "It answers a program with a status, counts or the caller's own token.": (
        "health.healthz",
        "metrics.show",
        "own_addresses.line_events",
        "oauth.token",
    ),
    "It shows one person's own records to the holder of a secret link.": (
        "public.invitation",
        "public.answer_invitation",
        "feeds.feed",
    ),
    "It concerns only the visitor's own account or session.": (
        "accounts.sign_in",
        "accounts.sign_in_submit",
        "accounts.second_step",
        "accounts.second_step_submit",
        "accounts.ask_sign_out",
        "accounts.sign_out",
        "with_provider.start",
        "with_provider.back",
        "with_provider.leave",
        "beginning.show",
        "beginning.go_on",
        "forgotten.show",
        "forgotten.ask",
        "preferences.language",
    ),
    "It works only in a demo, whose people are invented.": ("accounts.demo_switch", "demo.advance", "demo.mailbox"),
}


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as opened:
        yield opened


def is_public(app, endpoint):
    return declared_access(app, endpoint).kind is AccessLevel.PUBLIC or hasattr(app.view_functions[endpoint], _PUBLIC)


def is_masked(app, rule):
    """Run the application's response hooks on a page of this route that contains a phone number."""
    with app.test_request_context() as context:
        context.request.url_rule = rule
        return PHONE not in app.process_response(Response(f"<p>{PHONE}</p>")).get_data(as_text=True)


def test_every_public_view_is_gated_or_has_a_reason(office):
    office.app.register_blueprint(demo_blueprint)  # Only a demo registers it.
    not_masked = {
        rule.endpoint
        for app in (office.app, create_api(office.app.extensions[EXTENSION]))
        for rule in app.url_map.iter_rules()
        if is_public(app, rule.endpoint) and not is_masked(app, rule)
    }

    assert not_masked == {endpoint for endpoints in NOT_MASKED.values() for endpoint in endpoints}


def test_the_check_page_masks_a_typed_reference_and_keeps_its_hashes(office, monkeypatch):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        commands.add(uow, office.key, Project(name="ฝาย"))
    office.start_after("committee")
    FormRenderer(office.engine, site="").print_due()
    office.sign_on_paper(dated=ago(10), number=f"นน 0017.2/900 นายสมมติ ทดลองดี โทร {PHONE}")
    content_hash = "a0812345678".ljust(64, "b")
    file_hash = "a0898765432".ljust(64, "b")
    checked = verification.find_editions_by_code

    def with_hashes_like_phone_numbers(session, code, *, now):
        return [
            replace(found, sha256=content_hash, document_hashes={"PDF": file_hash})
            for found in checked(session, code, now=now)
        ]

    monkeypatch.setattr(verification, "find_editions_by_code", with_hashes_like_phone_numbers)
    page = html.fromstring(office.app.test_client().get(f"/check/{office.rows(Edition)[0].hash}").text)

    assert f"นน 0017.2/900 {NAME_PLACEHOLDER} โทร {NUMBER_PLACEHOLDER}" in page.xpath("string(//*[@data-provenance])")
    assert page.xpath("//code/text()") == [content_hash[:20], file_hash, content_hash]


@pytest.mark.parametrize(
    "number", ["นร 1112/ว 77", "มท 0810.3/12345", "มท 0211.6/1234", "ลป ๐๐๑๗.๒/ว ๘๑๒", "2145/2567"]
)
def test_a_letter_number_is_not_masked(number):
    sentence = f"บันทึกจากหนังสือที่ {number} ลงวันที่ 24 พฤศจิกายน 2569"

    assert PUBLIC_OUTPUT.mask(sentence) == sentence


@pytest.mark.parametrize("text", ["โทร 08123/45678", "ติดต่อ 0812.3/45678", "มท 081-234-5678", "ผอ. 081/2345678"])
def test_a_phone_number_does_not_pass_as_a_letter_number(text):
    assert PUBLIC_OUTPUT.mask(text).endswith(NUMBER_PLACEHOLDER)
