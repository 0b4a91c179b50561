"""What the public site quotes from a plan follows the same rules as the plan's own public pages."""

from contextlib import closing

import pytest

from saanphaen.web.administration.privacy.anonymisation import anonymise
from saanphaen.web.administration.privacy.person import named_subject
from saanphaen.workflows.participation.opinions.answers.effects import add_effect
from saanphaen.workflows.participation.opinions.answers.redaction import redact_phrase
from saanphaen.workflows.participation.opinions.answers.report import answer_rows
from saanphaen.workflows.participation.opinions.answers.unreleased_baselines import UNRELEASED
from saanphaen.workflows.plans.content.objects.kinds import Issue, Project
from saanphaen.workflows.plans.content.objects.values import Kind, Link
from saanphaen.workflows.plans.content.projects.budget_totals import money_by_issues
from saanphaen.workflows.plans.documents.models import PublicBook
from saanphaen.workflows.plans.models import Effect
from tests.support.participation.opinions import (
    ISSUE,
    WEIR,
    enter_opinions,
    group_opinions,
    open_hearing,
    round_transaction,
    uid_of,
)
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.live_blocks import cited_indicator
from tests.support.plans.writing import add_content_object, content_of


@pytest.fixture
def hearing(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as product:
        yield product


@pytest.mark.parametrize("released", [True, False])
def test_an_answer_quotes_a_baseline_only_if_it_is_released(hearing, released):
    project = uid_of(hearing, WEIR)
    indicator = add_content_object(
        hearing, cited_indicator(hearing.engine, {"2025": 86_247}, "2025", released=released), project
    )
    group = group_opinions(hearing, "สุขภาพ", enter_opinions(hearing, "ขอให้วัดจำนวนผู้ป่วย"), "accepted")

    with round_transaction(hearing) as (uow, round_):
        for uid in (indicator, project):
            add_effect(uow, round_, Effect(group_id=group, kind="changed", uid=uid))
        report = repr(answer_rows(uow.session, round_))

    assert (report.count("86,247"), report.count(UNRELEASED)) == ((2, 0) if released else (0, 2))


@pytest.mark.parametrize("is_struck", [True, False])
def test_removing_a_name_from_an_answer_recalls_the_public_book(hearing, is_struck):
    name = "สมศักดิ์ สมมติ"
    group = group_opinions(hearing, "ฝาย", enter_opinions(hearing, "ขอฝายเพิ่ม"), "accepted", f"สร้างในที่ดินของ {name} ได้")
    with round_transaction(hearing) as (uow, round_):
        uow.session.add(
            PublicBook(document_id=round_.document.id, stamp="printed", turn=0, attempts=0, changed_at=uow.now)
        )

    with round_transaction(hearing, "province_strategy@TH-52" if is_struck else "system_admin@TH") as (uow, round_):
        if is_struck:
            redact_phrase(uow, round_, group, name)
        else:
            anonymise(uow, named_subject(name), reason="on request")

        assert uow.session.get(PublicBook, round_.document.id).stamp == ""


def test_opinions_name_an_issue_by_its_number(hearing):
    cycle, unit = LAMPANG.split("/")
    place = {"unit": unit, "cycle": cycle, "number": 1, "about": uid_of(hearing, ISSUE)}
    url = hearing.app.url_map.bind("").build("public.opinions", place)

    assert f"1. {ISSUE}" in hearing.app.test_client().get(url).text


def test_money_is_listed_in_the_order_of_the_issues(hearing):
    for uid in (add_content_object(hearing, Issue(name="ป่า")), uid_of(hearing, ISSUE)):
        add_content_object(hearing, Project(name="โครงการ", links=(Link(kind=Kind.ISSUE, uid=uid),)))

    assert [name for name, _satang in money_by_issues(content_of(hearing), str)] == [f"1. {ISSUE}", "2. ป่า", None]
