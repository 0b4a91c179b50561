"""Words what a sealed file shows about lost files and restores, as pairs of a label and a text."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

from flask_babel import gettext as _

from saanphaen.web.core.text.exchange_files import contents_label
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.plans.projects.cluster_offers.labels import PROPOSAL_ACTION_LABELS, answer_label
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.models import ProposalEvent
from saanphaen.workflows.plans.content.offers.events import ANSWER_ACTIONS, ProposalAction, Side
from saanphaen.workflows.plans.models import PackageKind
from saanphaen.workflows.plans.paper_records.exchange.changes import FileChanges, ProposalChange
from saanphaen.workflows.plans.paper_records.exchange.package import ExchangePackage


def receipt_facts(package: ExchangePackage) -> Iterator[tuple[str, str]]:
    """Name the last files that the sender has from this plan."""
    if package.states_amounts and not package.call:
        files = (_file(receipt.kind, receipt.letter_number, receipt.time) for receipt in package.received)
        yield _("Our last file that the sender has"), "\n".join(files) or _("It has imported none.")


def restore_facts(found: FileChanges) -> Iterator[tuple[str, str]]:
    """Say what either side has forgotten or missed, and what the offices must do to agree again."""
    delivery = found.delivery
    if delivery.is_partner_restored:
        yield _("Restored from a backup"), _("The sender's system was restored from a backup.")
    for file in delivery.forgotten:
        yield _("File that the sender has forgotten"), _file(file.kind, file.letter_number, file.issued_at)
    if missed := delivery.missed:
        advice = _("It was lost or is still on its way. You get a task to send a new file.")
        lines = _file(missed.kind, missed.letter_number, missed.issued_at), "" if found.needs_new_files else advice
        yield _("File that the sender lacks"), "\n".join(filter(None, lines))
    for receipt in delivery.unknown:
        yield _("File that this system has forgotten"), _file(receipt.kind, receipt.letter_number, receipt.time)
    for change in found.changes:
        if actions := [event for event in change.forgotten if event.act != ProposalAction.REPORT]:
            yield _("The sender has forgotten"), _describe_actions(found, change, actions, _consequence(found, change))
        if change.regained:
            regained = _("The import puts it back into this plan's record of offers.")
            yield _("This system has forgotten"), _describe_actions(found, change, change.regained, regained)
    if names := [proposal.name for proposal in found.offers_to_answer_again]:
        advice = _("Answers that you gave after the backup are lost. Answer these offers before you send a new file.")
        yield _("Offers without an answer"), "\n".join([*names, advice])
    if found.needs_new_files:
        advice = _("After the import, send the other office a new file and import its reply. You get a task for this.")
        yield _("How to agree again"), advice


def _describe_actions(found: FileChanges, change: ProposalChange, events: list[ProposalEvent], consequence: str) -> str:
    lines = [change.after.name]
    for event in events:
        baht = _("%(baht)s baht", baht=format_baht(found.satang(change.after.revision_of(event).row)))
        lines.append(f"{PROPOSAL_ACTION_LABELS[ProposalAction(event.act)]} · {baht} · {long_date(event.at)}")
    return "\n".join([*lines, consequence])


def _consequence(found: FileChanges, change: ProposalChange) -> str:
    if found.side is Side.RECEIVER and any(event.act in ANSWER_ACTIONS for event in change.forgotten):
        return str(_("That answer no longer counts. Now: %(answer)s.", answer=answer_label(change.after)))
    if all(event not in change.after.events for event in change.forgotten):
        return str(_("That explanation no longer counts."))
    return str(_("It stays in this plan's record, and your next file gives it back to the province."))


def _file(kind: str, letter_number: str, issued_at: dt.datetime) -> str:
    contents = _("An edition of the plan") if kind == PackageKind.EDITION else contents_label(kind, 0)
    return f"{contents} · {letter_number} · {long_date(issued_at)}"
