"""Describes a sealed file to the planner who imports it and to the person who confirms.

A sealed file is a digitally signed PDF from another installation. It carries the projects that a province offers for
its cluster's plan, the cluster's answers, or an edition (version) of a plan.
"""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.exchange_files import incoming_label
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.organization.approvals.descriptions import CommandDescription, describes
from saanphaen.web.plans.documents.verification import paper_code
from saanphaen.web.plans.exchange.forms import ImportForm
from saanphaen.web.plans.exchange.proposal_changes import change_facts, content_facts
from saanphaen.web.plans.exchange.restore_facts import receipt_facts, restore_facts
from saanphaen.web.plans.paper_records.letter_fields import plan_url
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.data_requests.inputs import takes_only_addenda
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.exchange.calls import DateChange, cut_off_day, date_changes
from saanphaen.workflows.plans.paper_records.exchange.importing import ImportSealedFile
from saanphaen.workflows.plans.paper_records.exchange.package import (
    CUT_OFF_STEP,
    CallEntry,
    EditionEntry,
    ExchangePackage,
    Official,
    file_code,
)
from saanphaen.workflows.plans.paper_records.exchange.queries import is_newest_package
from saanphaen.workflows.plans.seals.register import format_fingerprint
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

Fact = tuple[str, str]


def describe_import(read: Reading, command: ImportSealedFile) -> CommandDescription:
    """Describe a file's contents and the effect of importing it."""
    package = command.package
    document = get_document(read.session, command.plan_key)
    # Once a file is imported, it is no longer newer than the last import.
    is_pending = is_newest_package(read.session, document, package)
    facts = [
        (_("Sealed PDF file"), incoming_label(package.kind, package.edition_number, package.sender)),
        (_("Plan"), translated(package.title)),
        (_("Letter number"), package.letter_number),
        (_("Date of the letter"), long_date(package.letter_date)),
        (_("File issued by"), _official(package.issuer)),
        (_("Registered certificate of the seal"), format_fingerprint(command.fingerprint)),
    ]
    if package.version > 1 and not package.edition:
        facts.append((_("File code"), file_code(command.data.encode())))
    facts += receipt_facts(package)
    effect = _("Once the import is confirmed, these changes are added to the record of each proposal.")
    if package.edition:
        facts += _edition_facts(package.edition)
        effect = _("Once the import is confirmed, this edition replaces any earlier one from the same sender.")
    task = command.waiting_task(read) if is_pending else None
    if package.call:
        moved = date_changes(read.session, document, package.call) if is_pending else []
        facts += _call_facts(package.call, moved, adopts_calendar=command.adopts_calendar)
        effect = _(
            "Once the import is confirmed, open tasks follow the new dates, and the page of offers shows the issues."
        )
    elif is_pending:
        found = command.changes(read)
        if found.new_offers or task:
            facts += _lateness_facts(read, document, package)
        facts += restore_facts(found)
        facts += change_facts(package, found)
    else:
        facts += content_facts(package)
    if task:
        facts.append((_("Task that the import completes"), translated(task.name)))
    return CommandDescription(
        facts,
        effect,
        result_url=plan_url("plan_exchange.index", command.plan_key),
        form_url=plan_url("plan_exchange.import_file", command.plan_key),
    )


def import_choices(read: Reading, command: ImportSealedFile) -> list[tuple[str, str, str]]:
    """Return the name, value and label of each checkbox in a preview."""
    if call := command.package.call:
        moved = date_changes(read.session, get_document(read.session, command.plan_key), call)
        has_other_dates = any(change.step != CUT_OFF_STEP for change in moved)
        label = _("Use the cluster's other dates too")
        return [(ImportForm.adopts_calendar.name, "1", label)] if has_other_dates else []
    return [
        (
            ImportForm.still_offered.name,
            proposal.uid,
            _("The province has not withdrawn “%(name)s”", name=proposal.name),
        )
        for proposal in command.changes(read).unlisted
    ]


def _lateness_facts(read: Reading, cluster: Document, package: ExchangePackage) -> Iterator[Fact]:
    cut_off = cut_off_day(read.session, cluster, package.sender)
    if cut_off and package.letter_date > cut_off:
        yield _("Came after the cut-off"), _("The cut-off was %(date)s.", date=long_date(cut_off))
    elif takes_only_addenda(cluster):
        yield _("Came after inputs closed"), _("The cluster has already closed its inputs.")


def _call_facts(call: CallEntry, moved: list[DateChange], *, adopts_calendar: bool) -> Iterator[Fact]:
    old_dates = {change.step: long_date(change.old) for change in moved}
    for entry in sorted(call.dates, key=lambda entry: entry.step != CUT_OFF_STEP):
        text = long_date(entry.due)
        old = old_dates.get(entry.step)
        if old and (adopts_calendar or entry.step == CUT_OFF_STEP):
            text = _("Was: %(old)s. Now: %(new)s.", old=old, new=text)
        elif old:
            text = _("%(date)s at the cluster. This plan keeps %(own)s.", date=text, own=old)
        yield translated(CALENDAR_NAMES[entry.step]), text
    for issue in call.issues:
        yield _("Development issue"), "\n".join([issue.name, *issue.guidelines])


def _edition_facts(edition: EditionEntry) -> Iterator[Fact]:
    content = content_from_file(edition.content.encode())
    if edition.signer:
        yield _("Edition signed by"), _official(edition.signer)
    yield _("Edition hash"), paper_code(edition.source_sha256)
    if not content.every(Project):  # The letter of a plan without projects identifies the whole edition.
        yield _("Code in the submission letter"), paper_code(edition.hash)
    yield _("Projects"), f"{len(content.every(Project)):,}"
    yield _("Total (baht)"), format_baht(sum(content.money().values()))


def _official(official: Official) -> str:
    return f"{official.name} · {official.capacity} · {long_date(official.time)}"


describes(ImportSealedFile, _l("A sealed file from another office"), describe_import)
