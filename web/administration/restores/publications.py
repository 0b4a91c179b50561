"""Keeps off the public site what was taken off it after a backup. Nothing here makes anything public."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from contextlib import suppress

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.restores.accounts import REASON
from saanphaen.web.administration.restores.decisions import Decisions, moment, row_values
from saanphaen.web.administration.restores.report import Carried
from saanphaen.workflows.budget.monitoring.releases.commands import end_year_release
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.visits.models import Photo
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases.commands import end_release
from saanphaen.workflows.data.releases.queries import find_release
from saanphaen.workflows.participation.opinions.answers.redaction import NothingStruck, strike_phrase
from saanphaen.workflows.participation.opinions.intake.moderation import exclude_opinions
from saanphaen.workflows.participation.opinions.models import OpinionHistoryEntry
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.participation.partnerships.command_support import record_event
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.participation.partnerships.states import State
from saanphaen.workflows.plans.content.publication.decisions import end_decision
from saanphaen.workflows.plans.content.publication.models import PublicationDecision
from saanphaen.workflows.plans.models import Document, Opinion, OpinionGroup, PlanFile, Withholding
from saanphaen.workflows.plans.states import OpinionState


def carry_unpublishing(uow: UnitOfWork, later: Decisions, *, is_complete: bool) -> Counter[Carried]:
    """Repeat the withdrawals. Only if `later` is complete does it prove anything that something is private there."""
    return Counter(
        {
            Carried.REDACTIONS: _redact_answers(uow, later),
            Carried.PHONES: _mask_phones(uow, later) if is_complete else 0,
            Carried.HIDDEN_OPINIONS: _hide_opinions(uow, later, is_complete=is_complete),
            Carried.FILES: _withdraw_rulings(uow, later) + _withhold_files(uow, later),
            Carried.RELEASES: _withdraw_statistics(uow, later) + _withdraw_progress(uow, later),
            Carried.PARTNERSHIPS: _hide_partnerships(uow, later),
            Carried.PHOTOS: _hide_photos(uow, later) if is_complete else 0,
        }
    )


def _redact_answers(uow: UnitOfWork, later: Decisions) -> int:
    entries = uow.session.scalars(select(OpinionHistoryEntry).filter_by(act="struck"))
    struck = {(entry.group_id, entry.text) for entry in entries}
    count = 0
    for row in later.rows("opinion_act"):
        group = uow.session.get(OpinionGroup, row["group_id"])
        if group and group.consultation_id == row["consultation_id"] and (group.id, row["text"]) not in struck:
            with suppress(NothingStruck):  # The phrase was written after the backup.
                strike_phrase(uow, round_of(uow.session, group.consultation_id), group.id, row["text"])
                count += 1
    return count


def _mask_phones(uow: UnitOfWork, later: Decisions) -> int:
    """Take back the confirmations that a number in an answer is an office's."""
    rows = {(row["id"], row["consultation_id"]): row for row in later.rows("plan_opinion_group")}
    count = 0
    for group in uow.session.scalars(select(OpinionGroup).where(OpinionGroup.confirmed_phones != "")).all():
        if row := rows.get((group.id, group.consultation_id)):
            kept = [phone for phone in group.office_phones if phone in row.get("confirmed_phones", "").splitlines()]
            count += len(group.office_phones) - len(kept)
            group.confirmed_phones = "\n".join(kept)
    return count


def _hide_opinions(uow: UnitOfWork, later: Decisions, *, is_complete: bool) -> int:
    """Withhold opinions, and replace public texts. If `later` may be outdated, a planner reads a withheld one again."""
    rows = {(row["id"], moment(row["given_at"])): row for row in later.rows("plan_opinion") if "public_text" in row}
    is_active = Opinion.state.in_([OpinionState.HELD, OpinionState.IN])
    count = 0
    for opinion in uow.session.scalars(select(Opinion).where(is_active)).all():
        if (row := rows.get((opinion.id, opinion.given_at))) is None:
            continue
        is_withheld = row["state"] == OpinionState.WITHHELD
        # Partners read a text that nobody has reviewed, so a decision not to show it counts too.
        loses_readers = bool(opinion.public_text) or row["public_text"] == ""
        if is_withheld and is_complete:
            round_ = round_of(uow.session, opinion.consultation_id)
            count += exclude_opinions(uow, round_, [opinion.id], row["ground"], row["ground_note"])
        elif (is_withheld or is_complete) and loses_readers and opinion.public_text != row["public_text"]:
            opinion.public_text = row["public_text"]
            count += 1
    return count


def _withdraw_rulings(uow: UnitOfWork, later: Decisions) -> int:
    count = 0
    for row in later.rows("plan_publication_decision"):
        decision = uow.session.get(PublicationDecision, row["id"])
        if row["withdrawn_at"] and decision and decision.at == moment(row["at"]) and decision.withdrawn_at is None:
            end_decision(uow, uow.session.get_one(Document, decision.document_id), decision)
            count += 1
    return count


def _withhold_files(uow: UnitOfWork, later: Decisions) -> int:
    rows = sorted(later.rows("plan_withholding"), key=lambda row: row["id"])
    count = 0
    for (document_id, sha256), row in {(row["document_id"], row["sha256"]): row for row in rows}.items():
        same_file = {"document_id": document_id, "sha256": sha256}
        is_shared = uow.session.scalar(select(PlanFile.id).filter_by(**same_file, withheld=False).limit(1))
        choices_since = select(Withholding).filter_by(**same_file).where(Withholding.at > moment(row["at"]))
        if row["withholds"] and is_shared and uow.session.scalar(choices_since.limit(1)) is None:
            uow.session.add(Withholding(**row_values("plan_withholding", row) | {"id": None}))
            count += 1
    return count


def _withdraw_statistics(uow: UnitOfWork, later: Decisions) -> int:
    known = {(row["id"], moment(row["recorded_at"])) for row in later.rows("data_release")}
    count = 0
    for row in (row for row in later.rows("data_release") if row["withdrawn"]):
        release = find_release(uow.session, row["measure_id"])
        if release and (release.id, release.recorded_at) in known and release.id < row["id"]:
            end_release(uow, uow.session.get_one(Measure, release.measure_id), row["reason"])
            count += 1
    return count


def _withdraw_progress(uow: UnitOfWork, later: Decisions) -> int:
    """End the releases of budget years. One that ended when the next began was only replaced."""
    rows = later.rows("delivery_release")
    starts = {(row["year_id"], dt.datetime.fromisoformat(row["recorded_at"])): row["id"] for row in rows}
    withdrawn = [
        row
        for row in rows
        if row["ended_at"] and starts.get((row["year_id"], dt.datetime.fromisoformat(row["ended_at"])), 0) <= row["id"]
    ]
    count = 0
    for release in uow.session.scalars(select(DeliveryRelease).filter_by(ended_at=None)).all():
        is_known = (release.year_id, release.recorded_at) in starts
        if is_known and any(row["year_id"] == release.year_id and row["id"] >= release.id for row in withdrawn):
            end_year_release(uow, release, REASON)
            count += 1
    return count


def _hide_partnerships(uow: UnitOfWork, later: Decisions) -> int:
    rows = {(row["id"], row["unit"]): row for row in later.rows("partnership")}
    count = 0
    for partnership in uow.session.scalars(select(Partnership).filter_by(is_public=True)).all():
        row = rows.get((partnership.id, partnership.unit))
        if row and row["revision"] > partnership.revision and (not row["is_public"] or row["state"] == State.WITHDRAWN):
            partnership.is_public = False
            record_event(uow, partnership, "corrected", REASON, "ไม่เผยแพร่")
            count += 1
    return count


def _hide_photos(uow: UnitOfWork, later: Decisions) -> int:
    """Take approvals back. A photograph that was deleted by mistake is a reason to restore, so it stays, in private."""
    public = {row["sha256"] for row in later.rows("site_photo") if row["approved_at"]}
    approved = uow.session.scalars(select(Photo).where(Photo.approved_at.is_not(None)))
    hidden = [photo for photo in approved if photo.sha256 not in public]
    for photo in hidden:
        photo.approved_by = photo.approved_at = None
    return len(hidden)
