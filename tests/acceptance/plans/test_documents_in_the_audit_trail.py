"""The audit log identifies the documents that were submitted and decided on, and each submission's letter."""

from __future__ import annotations

import hashlib
import io

import pytest

from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.editions import lifecycle
from saanphaen.workflows.plans.editions.submission_package import plan_level_files
from saanphaen.workflows.plans.errors import EditionFrozen
from saanphaen.workflows.plans.queries import list_plan_submissions, plan_page
from saanphaen.workflows.plans.review import corrections
from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import A_PDF, LETTER, Story
from tests.support.administration.audit import exported
from tests.support.plans.editions import LAMPANG, PLANNER, document, edition

BOOKS = {1: hashlib.sha256(A_PDF).hexdigest(), 2: hashlib.sha256(A_PDF + b"%mended\n").hexdigest()}


def keep(story: Story, name: str) -> int:
    story.clock.advance(hours=1)
    stored = story.store.put(io.BytesIO(A_PDF))
    with story.engine.unit_of_work(PLANNER) as uow:
        commands.attach_file(uow, story.key(LAMPANG), stored, name=name, role=FileRole.MINUTES, to_edition=False)
        return plan_level_files(uow.session, document(story, uow.session))[-1].id


def test_the_export_proves_which_book_was_signed(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_review(LAMPANG)
    story.do("screen", {}, "return", plan=LAMPANG, comment="ไม่ครบ")
    story.do("correct", {"edition": story.upload(LAMPANG, FileRole.PLAN), "substance_changed": False}, unit=LAMPANG)
    story.do("sign_submission", {}, "return", unit=LAMPANG, comment="แก้บทนำ")

    sent, decided = exported(story, "edition_sent"), exported(story, "edition_decided")

    assert [(one["at"], one["edition"]) for one in sent] == [("draft", 1), ("sign_submission", 1), ("correct", 2)]
    assert [(one["by"], one["outcome"], one["edition"]) for one in decided[1::2]] == [
        ("governor@TH-52", "sign", 1),
        ("governor@TH-52", "return", 2),
    ]
    assert [one["body"] for one in decided] == ["province_committee", "governor", "central_team", "governor"]
    for line in (*sent, *decided):
        assert {"role": "plan", "name": "แผน.pdf", "sha256": BOOKS[line["edition"]]} in line["files"]
        listed = "\n".join(sorted(f"{file['role']}\t{file['name']}\t{file['sha256']}" for file in line["files"]))
        assert line["hash"] == hashlib.sha256(listed.encode()).hexdigest() == edition(story, line["edition"]).hash


def test_the_signature_of_an_invitation_names_its_edition(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    story.do("draft", {"edition": story.upload(LAMPANG), "substance_changed": True}, unit=LAMPANG)
    kept = keep(story, "วาระ.pdf")
    story.consult(LAMPANG)

    (line,) = exported(story, "edition_decided")
    assert (line["at"], line["outcome"], line["hash"]) == ("sign_invitation", "sign", edition(story, 1).hash)
    with pytest.raises(EditionFrozen), story.engine.unit_of_work(PLANNER) as uow:
        commands.detach_file(uow, kept)


def test_a_correction_has_a_line_of_its_own(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_review(LAMPANG)
    task = story.do("screen", {}, "return", plan=LAMPANG, comment="ไม่ครบ")
    first = exported(story, "edition_decided")[-1]

    with story.engine.unit_of_work(story.actor(task)) as uow:
        corrections.correct(uow, task, first["decision"], {"outcome": "return", "comment": "ขาด จ.1"}, why="พิมพ์ผิด")

    second = exported(story, "edition_decided")[-1]
    assert (second["corrects"], second["hash"]) == (first["decision"], first["hash"])


def test_a_signature_that_is_undone_leaves_no_line(story: Story, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_: object, **__: object) -> None:
        raise RuntimeError

    monkeypatch.setattr(lifecycle, "submit", fail)
    story.open_cycle(LAMPANG)
    story.to_review(LAMPANG)

    assert [one["body"] for one in exported(story, "edition_decided")] == ["province_committee"]


def test_what_lay_before_the_screener_stays(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_review(LAMPANG)
    seen = keep(story, "ตามไป.pdf")
    story.clock.advance(hours=1)
    story.do("screen", {}, "return", plan=LAMPANG, comment="ไม่ครบ")
    later = keep(story, "ภายหลัง.pdf")

    with pytest.raises(EditionFrozen), story.engine.unit_of_work(PLANNER) as uow:
        commands.detach_file(uow, seen)
    with story.engine.unit_of_work(PLANNER) as uow:
        commands.detach_file(uow, later)
    assert exported(story, "edition_decided")[-1]["kept"] == [
        {"role": "minutes", "name": "ตามไป.pdf", "sha256": BOOKS[1]}
    ]


def test_each_submission_keeps_its_own_letter(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_review(LAMPANG)
    first = story.clock.now()
    story.clock.advance(days=1)
    story.do("screen", {}, "return", plan=LAMPANG, comment="ไม่ครบ")
    story.do("correct", {"edition": story.upload(LAMPANG), "substance_changed": False}, unit=LAMPANG)
    story.do("sign_submission", {}, "sign", unit=LAMPANG)

    with story.engine.reading() as read:
        page = plan_page(read.session, story.key(LAMPANG), now=read.now, working_days=lambda *_: 0)
        found = [(one.at, one.letter) for one in list_plan_submissions(read, page)]
    assert found == [(first, LETTER["document_number"]), (story.clock.now(), "")]
    assert page.submission_number is None
