"""Writes a release's `customised` database and its file store: an office with its own templates and an upload.

`write` runs once, in the release itself. `describe` uses the templates and downloads the upload. When a model or a
command changes, adapt `describe` so that it returns the same values.
"""

import hashlib
import io
import json
from contextlib import closing
from shutil import copytree

from pypdf import PdfReader

from saanphaen.web.notifications.messages.template_language import fill_placeholders, find_template
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationLevel
from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import (
    assign_escalation_policy,
    save_escalation_policy,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import PolicyTarget, read_escalation_policies
from saanphaen.workflows.notifications.template_commands import ChangeMessageText
from saanphaen.workflows.notifications.templates import lookup_order
from saanphaen.workflows.participation.opinions.answers.reason_templates import add_template, unit_templates
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.documents.form_commands import AddFormVersion
from saanphaen.workflows.plans.documents.form_versions import render_sample, store_font, styles_for
from saanphaen.workflows.plans.documents.official_letters.letterheads import change_letterhead
from saanphaen.workflows.plans.documents.rendering.pdf import read_font_family
from saanphaen.workflows.plans.documents.rendering.style import shipped_layout, shipped_letters, shipped_source
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.states import FileRole
from tests.support.plans.paper_records import LoneOffice
from tests.support.plans.printing import FONT
from tests.support.plans.word_chapter import map_png
from tests.upgrades.installations import draft_invitation
from tests.upgrades.office import PLAN, UNIT
from tests.upgrades.records import ServedOffice, download

EXPECTED = "customised.json"
_UPLOAD = "ผลสำรวจ.pdf"
_FONT_FAMILY = "Nanfont"
_MARKERS = ("OwnLayout", "OwnWording", "OwnTypst", "OwnAddress", "OwnContact")
"""The words that the office's templates and letterhead add to a printed document."""


def write(url, data_dir, release):
    """Fill an empty database, copy its file store into the fixture, and return the time of the office's clock."""
    with closing(LoneOffice(url, data_dir)) as office:
        _customise_documents(office)
        _customise_reminders(office)
        office.upload(_UPLOAD, FileRole.SURVEY)
        moment = office.clock.now().isoformat()
    with closing(ServedOffice(url, data_dir, moment, UNIT)) as office:
        draft_invitation(office)
        with office.work() as uow:
            add_template(uow, get_round(uow.session, PLAN), "จังหวัดจะเสนอเรื่องนี้ในปีถัดไป เพราะ")
    copytree(data_dir / "files", release / "data" / "files", dirs_exist_ok=True)
    return moment


def record(url, data_dir, release, moment):
    """Record what the release makes of the customisations. The result must be the same on both kinds of database."""
    with closing(ServedOffice(url, data_dir, moment, UNIT)) as office:
        results = describe(office)
    assert {*results["form"]["markers"], *results["letter"]["markers"]} == set(_MARKERS), results
    text = json.dumps({"moment": moment, "results": results}, ensure_ascii=False, indent=1) + "\n"
    path = release / EXPECTED
    assert not path.exists() or path.read_text("utf-8") == text
    path.write_text(text, "utf-8")


def describe(office):
    """Sign the invitation, print it and a form, fill in a message, and download the upload."""
    office.do("governor", "sign_invitation", "sign")
    planner = office.browser("planner")
    letter = download(planner, f"/plans/{PLAN}/letters/invitation.pdf")
    (upload,) = office.rows(PlanFile, PlanFile.name == _UPLOAD)
    uploaded = download(planner, f"/plans/{PLAN}/files/{upload.id}")
    with office.engine.reading() as read:
        style = styles_for(read.session, get_document(read.session, PLAN))[0]
        message = find_template(read, lookup_order("overdue"), "th")
        policy = read_escalation_policies(read.session).policy_for("consultation", "sign_invitation", "governor")
        reasons = unit_templates(read.session, get_round(read.session, PLAN))
    values = {"task": "ลงนามหนังสือเชิญ", "due": "1 ธันวาคม 2569"}
    return {
        "upload": hashlib.sha256(uploaded).hexdigest(),
        "letter": _describe_pdf(letter),
        "form": _describe_pdf(render_sample(style, office.today, sealed=False)),
        "numbers": {"digits": str(style.digits), "money": str(style.money)},
        "message": [fill_placeholders(text, values) for text in (message.subject, message.body)],
        "escalation": [[level.days, list(level.tells), level.every, level.times] for level in policy.levels],
        "reasons": reasons,
    }


def _describe_pdf(pdf):
    pages = PdfReader(io.BytesIO(pdf)).pages
    text = "".join("".join(page.extract_text() for page in pages).split())
    fonts = [font["/BaseFont"] for font in pages[0]["/Resources"]["/Font"].values()]
    return {
        "markers": [marker for marker in _MARKERS if marker in text],
        "has_own_font": any(_FONT_FAMILY in font for font in fonts),
        "image_sizes": sorted(list(image.image.size) for image in pages[0].images),
    }


def _customise_documents(office):
    font = FONT.read_bytes().replace("Sarabun".encode("utf-16-be"), _FONT_FAMILY.encode("utf-16-be"))
    font = font.replace(b"Sarabun", _FONT_FAMILY.encode())
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        store_font(uow.session, font, read_font_family(font), now=uow.now)
    version = AddFormVersion(
        unit=UNIT,
        from_year=2571,
        to_year=None,
        digits="arabic",
        money="millions",
        font=_FONT_FAMILY,
        layout=shipped_layout().replace("หัวเรื่อง = ", "หัวเรื่อง = OwnLayout "),
        letters=shipped_letters().replace("บรรทัด = เรื่อง | ", "บรรทัด = เรื่อง | OwnWording "),
        source=shipped_source().replace("#set document(", "#set page(background: [OwnTypst])\n#set document("),
        reason="แบบของจังหวัด",
    )
    _apply(office, version)
    letterhead = {
        "address": "OwnAddress",
        "prefix": "นน 0017.2/",
        "owner": "สำนักงานจังหวัดน่าน",
        "contact": "OwnContact",
        "signer": "",
        "post": "",
    }
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        change_letterhead(uow, get_document(uow.session, PLAN), letterhead, map_png())


def _customise_reminders(office):
    body = "โปรด{{task}} ซึ่งครบกำหนดเมื่อ {{due}}"
    _apply(office, ChangeMessageText("overdue", "th", "งานเลยกำหนด: {{task}}", body, 0, "ถ้อยคำของจังหวัด"))
    levels = [
        EscalationLevel(days=-2, tells=("owner",)),
        EscalationLevel(days=4, tells=("owner", "superior"), every=3, times=2),
    ]
    with office.engine.unit_of_work() as uow:
        change = {"actor": uow.actor, "reason": "ระเบียบของจังหวัด", "now": uow.now}
        save_escalation_policy(uow.session, "nan", "การเตือนของจังหวัด", levels, **change)
        assign_escalation_policy(uow.session, PolicyTarget("consultation", "sign_invitation"), "nan", **change)


def _apply(office, command):
    with office.engine.unit_of_work() as uow:
        command.validate(uow)
        command.apply(uow)
