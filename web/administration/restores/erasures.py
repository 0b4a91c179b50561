"""Repeats the anonymisations and other erasures that were made after a backup."""

from __future__ import annotations

import json
from collections import Counter, defaultdict

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.web.administration.privacy.anonymisation import erase_subject, new_reference
from saanphaen.web.administration.privacy.mentions import find_mentions
from saanphaen.web.administration.privacy.models import PrivacyAction
from saanphaen.web.administration.privacy.person import ERASED_ID, DataSubject, find_subject, named_subject
from saanphaen.web.administration.privacy.tables import table
from saanphaen.web.administration.restores.accounts import REASON
from saanphaen.web.administration.restores.decisions import Decisions, Row, TableReader, moment, row_values
from saanphaen.web.administration.restores.erased_names import find_erased_names
from saanphaen.web.administration.restores.report import Carried
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.participation.opinions.intake.public_submission import withdraw
from saanphaen.workflows.participation.opinions.models import Contact
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.plans.models import Opinion
from saanphaen.workflows.plans.states import OpinionState


def missing_anonymisations(uow: UnitOfWork, later: Decisions) -> list[Row]:
    """Return the entries of the other database's log that the restored one lacks."""
    logged = set(uow.session.execute(select(PrivacyAction.at, PrivacyAction.person_id).filter_by(kind="anonymise")))
    return [
        anonymisation
        for anonymisation in later.rows("web_privacy_act")
        if (moment(anonymisation["at"]), anonymisation["person_id"]) not in logged
    ]


def repeat_anonymisations(uow: UnitOfWork, later: Decisions, anonymisations: list[Row]) -> Counter[Carried]:
    """Erase the same names with the same references, and copy the entries that prove the original erasures."""
    carried: Counter[Carried] = Counter()
    if not anonymisations:
        return carried
    names = defaultdict(list)
    found = _names_in_change_logs(uow, later) | find_erased_names(uow.session.connection(), later)
    for name, reference in found.items():
        names[reference].append(name)
    for row in later.rows("org_person"):
        reference = row["name"]
        if not ERASED_ID.fullmatch(reference) or uow.session.get(Person, row["id"]) is None:
            continue
        subject = find_subject(uow.session, row["id"], other_names=names.pop(reference, ()))
        if not subject.is_erased:
            _erase_again(uow, subject, reference, anonymisations)
            carried[Carried.PEOPLE] += 1
    for reference, spellings in names.items():
        _erase_again(uow, named_subject(spellings[0], other_names=spellings), reference, anonymisations)
        carried[Carried.NAMES] += 1
    uow.session.add_all(
        PrivacyAction(**row_values("web_privacy_act", anonymisation)) for anonymisation in anonymisations
    )
    uow.session.flush()
    return carried


def _erase_again(uow: UnitOfWork, subject: DataSubject, reference: str, anonymisations: list[Row]) -> None:
    """Erase a name, and decide each doubtful passage as the administrator did.

    If an anonymisation asked nobody, only the passages that name another member of staff stay.
    """
    logged = [
        anonymisation.get("passages") for anonymisation in anonymisations if anonymisation["person_id"] == subject.id
    ]
    erased = {key for keys in logged for key in json.loads(keys or "[]")}
    mentions = find_mentions(uow, subject)
    answers = {
        passage.key: passage.key in erased or (None in logged and not passage.others)
        for passage in (question.passage for question in mentions.questions(for_erasure=True))
    }
    erase_subject(uow, mentions, reference, answers=answers, reason=REASON)


def repeat_withdrawals(uow: UnitOfWork, later: Decisions, *, is_complete: bool) -> Counter[Carried]:
    """Withdraw opinions again. If `later` is complete, also follow its deletions of their senders' addresses."""
    session = uow.session
    carried: Counter[Carried] = Counter()
    for row in (row for row in later.rows("plan_opinion") if row.get("state") == OpinionState.WITHDRAWN):
        opinion = session.get(Opinion, row["id"])
        if opinion and opinion.given_at == moment(row["given_at"]) and opinion.state != OpinionState.WITHDRAWN:
            withdraw(session, round_of(session, opinion.consultation_id), opinion)
            carried[Carried.OPINIONS] += 1
    if not is_complete:
        return carried
    with_contact = {row["opinion_id"] for row in later.rows("opinion_contact")}
    for contact in session.scalars(select(Contact)):
        if contact.opinion_id not in with_contact:
            session.delete(contact)
            carried[Carried.CONTACTS] += 1
    return carried


def _names_in_change_logs(uow: UnitOfWork, later: Decisions) -> dict[str, str]:
    """Return the names that the plans' change logs hide from their readers only in the other database."""
    is_erasure = table("content_change").c.act == "erased"
    restored = TableReader(uow.session.connection()).rows("content_change", ["old"], is_erasure)
    hidden = {entry["old"] for entry in restored}
    names = {}
    for entry in later.rows("content_change"):
        if entry["old"] not in hidden:
            reference = json.loads(entry["new"])
            names[json.loads(entry["old"])] = reference if ERASED_ID.fullmatch(reference) else new_reference()
    return names
