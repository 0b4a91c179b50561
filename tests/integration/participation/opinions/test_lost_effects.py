"""A published effect is rechecked at every hand-over, and pages claim only what the editions prove."""

import datetime as dt
import io
from itertools import product as combinations

import pytest
from flask_babel import force_locale
from lxml import html
from sqlalchemy import delete, update

from saanphaen.engine import Cache, NotAuthorized
from saanphaen.web.participation.opinions import effect_texts
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.notifications.messages import list_notifications as messages
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.commands import Attachment
from saanphaen.workflows.participation.documents import opinion_answers
from saanphaen.workflows.participation.opinions.answers.changed_lines import ChangedLine
from saanphaen.workflows.participation.opinions.answers.effect_status import EffectState, EffectStatus
from saanphaen.workflows.participation.opinions.answers.effects import EffectRefused
from saanphaen.workflows.participation.opinions.answers.lost_effects import explain_losses
from saanphaen.workflows.participation.opinions.answers.redaction import redact_phrase
from saanphaen.workflows.participation.opinions.answers.report import REDACTED, AnswerRow, answer_rows
from saanphaen.workflows.participation.opinions.errors import EffectsLost, LossChanged, LossReasonRefused
from saanphaen.workflows.participation.opinions.intake import importing
from saanphaen.workflows.participation.opinions.intake.manual_entry import EnteredOpinion
from saanphaen.workflows.participation.opinions.intake.moderation_queue import moderation_due_date
from saanphaen.workflows.participation.opinions.models import LossReason
from saanphaen.workflows.participation.opinions.process.reminders import Reminder
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.diff.substance import find_baseline_editions
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.editions.lifecycle import get_edition
from saanphaen.workflows.plans.handover.shown_content import editions_shown_by_task, serialise_shown_editions
from saanphaen.workflows.plans.models import Effect, Opinion
from saanphaen.workflows.plans.paper_records import wet_signatures
from saanphaen.workflows.plans.paper_records.recording import Letter
from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import A_PDF
from tests.support.budget.promises import (
    BEFORE,
    PROMISED,
    WHY,
    explain,
    promise,
    publish_effect,
    resolve,
    set_budget,
    sign,
    submit,
)
from tests.support.participation.opinion_pages import OpinionRegisterClient
from tests.support.participation.opinions import ROAD, WEIR, enter_opinions, round_transaction, uid_of
from tests.support.participation.public_client import public_page_text, rows, send_public_opinion
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.plans.writing import WRITERS, add_content_object, content_of

REPORT = f"/p/TH-52/{CYCLE}/1/report"


def status(product, edition=None):
    with round_transaction(product) as (uow, round_):
        return answer_rows(uow.session, round_, edition=edition)[0].effects[0][1]


def remove(product, name):
    item = content_of(product).items[uid_of(product, name)]
    with round_transaction(product) as (uow, _round):
        commands.remove(uow, LAMPANG, item.uid, revision=item.revision, with_parts=True)


def task_page(product, step, key=LAMPANG):
    task = product.task(key, step)
    actor = product.holder(task.candidate_groups[0]).actor
    return html.fromstring(product.browser(actor.id, actor.capacity).get(f"/tasks/{task.id}").text)


def concern(product, step, key=LAMPANG):
    return task_page(product, step, key).xpath("string(//*[@data-lost-effects])")


def reminders(product):
    """Return what the planner is reminded of in the next three days, which include a working day."""
    since = product.clock.now()
    for _ in range(3):
        product.clock.advance(days=1)
        Reminder(product.engine, 2, is_public=True)(product.clock.now())
    with product.engine.reading() as read:
        found = messages(read.session, product.holder(WRITERS).actor.id, limit=20)
    return [one for one in found if one.kind == "opinions_wait" and one.created_at > since]


def upload_book(product, version):
    stored = DirectoryStore(product.files).put(io.BytesIO(A_PDF + b"%" + version))
    with round_transaction(product) as (uow, _round):
        attach_file(uow, LAMPANG, stored, name="แผน.pdf", role=FileRole.PLAN)


def test_each_loss_needs_its_own_reason_and_a_restored_effect_needs_none(hearing, monkeypatch):
    group = promise(hearing)
    resolve(hearing, "return")
    with pytest.raises(EffectsLost):
        submit(hearing, 1)
    for baht, standing in ((7_000_000, "altered"), (12_000_000, "altered"), (BEFORE, "reverted")):
        set_budget(hearing, baht)
        with pytest.raises(EffectsLost):
            submit(hearing, 3)
        explain(hearing, group, 3)
        assert (status(hearing, 3).state, status(hearing)) == (standing, None)
    submit(hearing, 3)
    assert (status(hearing).reason, status(hearing).lines[0][1:]) == (WHY, ("10,800,000 บาท", "2,000,000 บาท"))
    with pytest.raises(LossChanged):
        explain(hearing, group, 3, "เหตุผลอื่น")

    # The public report does not read editions again that are too large to cache.
    with monkeypatch.context() as uncached:
        uncached.setattr("saanphaen.workflows.plans.content.storage.cache._sealed", Cache(0))
        uncached.delattr("saanphaen.workflows.plans.content.storage.cache.content_from_file")
        assert WHY in public_page_text(hearing, REPORT)

    resolve(hearing, "return")
    set_budget(hearing, PROMISED)
    set_budget(hearing, 3_000_000, ROAD)
    submit(hearing, 4)
    assert (status(hearing).state, status(hearing).reason) == ("stands", "")
    assert status(hearing, 3).needs_reason
    remove(hearing, WEIR)
    assert status(hearing, 5).state == "gone"


def test_a_removed_project_that_is_entered_again_is_a_lost_effect(hearing):
    road = uid_of(hearing, ROAD)
    remove(hearing, ROAD)
    publish_effect(hearing, kind="changed", uid=road)
    resolve(hearing, "return")
    set_budget(hearing, 1)
    assert status(hearing, 3).state == "stands"
    add_content_object(hearing, Project(name=ROAD))

    assert [status(hearing, one).state for one in (1, 3)] == ["reinstated"] * 2


@pytest.mark.both_databases
def test_a_reason_is_checked_and_masked_and_a_redaction_loses_no_effect(hearing):
    group = promise(hearing)
    set_budget(hearing, 1, ROAD)
    with round_transaction(hearing) as (uow, round_):
        redact_phrase(uow, round_, group, "ก่อสร้าง")
    assert status(hearing, 3).state == "stands"
    set_budget(hearing, BEFORE)
    for reason in (" ", "-", "ก" * 5001):
        with pytest.raises(LossReasonRefused):
            explain(hearing, group, 3, reason)
    with pytest.raises(LossChanged):
        explain(hearing, group, 3, revision="outdated")
    with pytest.raises(NotAuthorized), round_transaction(hearing, "governor@TH-52") as (uow, round_):
        explain_losses(uow, round_, group, WHY, edition=3)
    explain(hearing, group, 3, "สมปอง ขอ 089-555-0202")
    with round_transaction(hearing) as (uow, round_):
        redact_phrase(uow, round_, group, "สมปอง")

    assert status(hearing, 3).reason == f"{REDACTED} ขอ [ไม่แสดงหมายเลข]"
    assert "ก่อสร้าง" not in str(status(hearing, 3).lines)


def test_a_loss_that_was_never_checked_is_public_and_stops_the_next_step(hearing, monkeypatch):
    promise(hearing)
    resolve(hearing, "return")
    set_budget(hearing, BEFORE)
    for step in (lambda: submit(hearing, 3), lambda: resolve(hearing, "approve"), lambda: sign(hearing)):
        with pytest.raises(EffectsLost):
            step()
        with monkeypatch.context() as older_release:
            older_release.setattr(
                "saanphaen.workflows.participation.opinions.process.guards.recheck_effects",
                lambda *_args, **_more: None,
            )
            step()

    for text in (public_page_text(hearing, REPORT), concern(hearing, "screen", CYCLE)):
        assert "ขณะนี้ “2,000,000 บาท”" in text
        assert "ยังไม่ได้ชี้แจงเหตุผล" in text


def test_a_signature_on_paper_needs_the_reason_too(hearing, tmp_path):
    group = promise(hearing)
    resolve(hearing, "return")
    set_budget(hearing, BEFORE)
    explain(hearing, group, 3)
    submit(hearing, 3)
    assert WHY in concern(hearing, "committee_resolution")
    resolve(hearing, "approve")
    task, scan = hearing.task(LAMPANG, "sign_submission"), DirectoryStore(tmp_path / "files").put(io.BytesIO(A_PDF))
    letter = Letter("ลป 0017.2/1", hearing.day(), Attachment("scan.pdf", scan))
    with round_transaction(hearing, "governor@TH-52") as (uow, round_):
        wet_signatures.set_wet_signature_consent(uow, round_.document, allowed=True)
        seen = serialise_shown_editions(editions_shown_by_task(uow.session, uow.tasks.get(task.id)))
    with round_transaction(hearing, "province_committee@TH-52") as (uow, _round):
        asked = requests.submit(
            uow, wet_signatures.RecordSignature(task.id, letter, {"comment": "ส่งตามมา"}, "sign", seen)
        ).id
        uow.session.execute(delete(LossReason))

    with pytest.raises(EffectsLost), round_transaction(hearing) as (uow, _round):
        requests.confirm(uow, asked)


@pytest.mark.both_databases
def test_a_revert_after_the_national_review_reaches_deciders_and_the_sender(hearing):
    receipt = send_public_opinion(hearing, "ขอเพิ่มงบฝายแม่วัง")
    group = promise(hearing, rows(hearing, Opinion.id)[0])
    assert not concern(hearing, "committee_resolution")
    resolve(hearing, "approve")
    sign(hearing)
    hearing.act(CYCLE, "screen", {"comment": "ปรับวงเงิน", "fix_by": hearing.day(8)}, "return")
    set_budget(hearing, BEFORE)
    with round_transaction(hearing) as (uow, round_):
        found = find_baseline_editions(uow.session, round_.document, get_edition(uow.session, round_.document, 3))
        assert [(one.edition.number, one.is_approved) for one in found] == [(1, False), (2, True)]
    with pytest.raises(EffectsLost):
        submit(hearing, 3, "correct")
    page, desk = task_page(hearing, "correct"), OpinionRegisterClient(hearing)
    assert "คณะกรรมการเห็นชอบ" in page.xpath("string(//*[@data-substance='changed'])")
    (link,) = page.xpath("//*[@data-lost-effects]//@href")
    assert link in desk.open("/effects").xpath("//@href")
    refused = desk.send(desk.open(f"/topics/{group}/effects", edition=3), "/effects", 422, reason="123")
    assert refused.xpath("string(//textarea[@aria-invalid])").strip() == "123"
    desk.send(refused, "/effects", reason=f"<b>{WHY}")
    assert WHY not in public_page_text(hearing, receipt)

    submit(hearing, 3, "correct")
    told = [concern(hearing, "sign_submission")]
    sign(hearing)
    told += [concern(hearing, "screen", CYCLE), hearing.app.test_client().get(f"{REPORT}.csv").text]
    for text in (*told, *(public_page_text(hearing, one) for one in (receipt, REPORT, f"{REPORT}/{group}"))):
        assert f"<b>{WHY}" in text
        assert "ขณะนี้ “2,000,000 บาท”" in text


def test_an_unchanged_project_is_refused_as_an_effect(hearing):
    with pytest.raises(EffectRefused):
        publish_effect(hearing, kind="project", uid=uid_of(hearing, WEIR), year=2028)


def test_an_unchanged_project_that_is_already_published_is_not_called_a_change(hearing):
    promise(hearing)
    resolve(hearing, "approve")
    road = uid_of(hearing, ROAD)
    with round_transaction(hearing) as (uow, round_):
        uow.session.execute(update(Effect).values(kind="project", uid=road, year=2028))
        round_.document.state = "approved"

    assert (status(hearing).state, status(hearing).is_approved) == ("unchanged", True)
    styles = html.fromstring(hearing.app.test_client().get(REPORT).text).xpath("//*[@data-standing]/@class")
    assert styles == ["notice notice-due"]


def test_unread_opinions_count_as_waiting_whether_they_are_held_or_admitted(hearing):
    visible, hidden, _unread = enter_opinions(hearing, "ก", "ข", "ค")
    enter_opinions(hearing, "ง", state="held")
    with round_transaction(hearing) as (uow, round_):
        for one, text in ((visible, "ก"), (hidden, "")):
            uow.session.execute(update(Opinion).filter_by(id=one).values(public_text=text))
        found = tally_opinions(uow.session, round_)

    assert (found.shown, found.hidden, found.waiting, found.received) == (1, 1, 2, 4)
    assert reminders(hearing)[0].facts["count"] == found.waiting


def test_the_time_to_read_an_imported_opinion_starts_with_its_import(hearing):
    heard = EnteredOpinion(text="ขอฝาย", way="meeting", day=hearing.clock.now().date() - dt.timedelta(days=30))
    with round_transaction(hearing) as (uow, round_):
        importing.import_opinions(uow, round_, [importing.OpinionImportRow(None, heard, "text -", "")])
        due = moderation_due_date(uow.session, round_, uow.now, 2).isoformat()

    assert {one.facts["read_by"] for one in reminders(hearing)} == {due}


def test_planners_are_reminded_of_a_missing_reason_that_stops_a_decider(hearing, monkeypatch):
    group = promise(hearing)
    resolve(hearing, "return")
    set_budget(hearing, BEFORE)
    with monkeypatch.context() as older_release:
        older_release.setattr(
            "saanphaen.workflows.participation.opinions.process.guards.recheck_effects", lambda *_args, **_more: None
        )
        submit(hearing, 3)

    reminder = next(one for one in reminders(hearing) if "lost" in one.facts)
    browser = OpinionRegisterClient(hearing).browser
    assert "The plan cannot continue" in browser.get("/notifications", follow_redirects=True).text
    page = browser.get(f"/notifications/{reminder.id}", follow_redirects=True).text
    assert "This change was reverted in draft edition 3." in page
    assert f"/topics/{group}/effects?edition=3" in page
    explain(hearing, group, 3)
    assert [one for one in reminders(hearing) if "lost" in one.facts] == []
    resolve(hearing, "approve")


def test_deciders_get_one_note_when_the_cited_book_is_replaced(hearing):
    def notes(step, key=LAMPANG):
        return task_page(hearing, step, key).xpath("//*[@data-unchecked-effects]/../@data-severity")

    upload_book(hearing, b"promised")
    publish_effect(hearing, kind="book", text="หน้า 12")
    assert notes("committee_resolution") == []
    resolve(hearing, "return")
    upload_book(hearing, b"later")
    submit(hearing, 3)

    assert (status(hearing).state, notes("committee_resolution")) == ("other_book", ["note"])
    resolve(hearing, "approve")
    assert notes("sign_submission") == ["note"]
    sign(hearing)
    assert notes("screen", CYCLE) == ["note"]


def test_pages_and_report_files_say_the_same_in_thai(hearing):
    with hearing.app.test_request_context(), force_locale("th"):
        assert (effect_texts.EFFECTS, effect_texts.NO_TOPIC) == (
            opinion_answers.EFFECT_KIND_LABELS,
            opinion_answers.NO_TOPIC,
        )
        for standing, approved, skipped, reason in combinations(EffectState, (True, False), (True, False), ("", WHY)):
            row = AnswerRow(1, 1, "accepted", "", "", "", "", (), skipped)
            found = EffectStatus(standing, 3, approved, [ChangedLine("ชื่อ", "ฝาย", "")], "hash", reason)
            assert effect_texts.status_lines(row, found) == opinion_answers.status_lines(row, found)
