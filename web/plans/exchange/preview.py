"""Describes a sealed file to the planner who imports it and to the person who confirms.

A sealed file is a digitally signed PDF from another installation. It carries the projects that a province offers for
its cluster's plan, the cluster's answers, or an edition (version) of a plan.
"""

from __future__ import annotations

from collections.abc import Iterator

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.composition import Reading
from web.core.text.exchange_files import incoming_label
from web.core.text.formatting import long_date
from web.core.text.translated_names import translated
from web.organization.approvals.descriptions import CommandDescription, describes
from web.plans.editions.object_descriptions import describe_provinces
from web.plans.paper_records.letter_fields import plan_url
from web.plans.projects.cluster_offers.page import OFFER_STATE_LABELS
from workflows.core.money import format_baht
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.objects.rows import content_from_file, read_file
from workflows.plans.content.offers.queries import OfferState
from workflows.plans.content.projects.budget_totals import project_budget
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.models import PackageKind
from workflows.plans.paper_records.exchange.answers import unknown_answers
from workflows.plans.paper_records.exchange.importing import ImportSealedFile
from workflows.plans.paper_records.exchange.offers import OfferChanges, offer_changes
from workflows.plans.paper_records.exchange.package import AnswerEntry, EditionEntry, ExchangePackage, Official
from workflows.plans.paper_records.exchange.queries import is_newest_package
from workflows.plans.seals.register import format_fingerprint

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
    if package.edition:
        facts += _edition_facts(package.edition)
        effect = _("Once the import is confirmed, this edition replaces any earlier one from the same sender.")
    elif package.kind is PackageKind.OFFERS:
        changes = offer_changes(read.session, document, package) if is_pending else OfferChanges([], [])
        facts += _offer_facts(package, changes)
        effect = _("Once the import is confirmed, the cluster can answer the new offers.")
    else:
        facts += _answer_facts(package, unknown_answers(read.session, document, package))
        effect = _("Once the import is confirmed, these answers replace any earlier ones at the offers.")
    if is_pending and (task := command.waiting_task(read)):
        facts.append((_("Task that the import completes"), translated(task.name)))
    return CommandDescription(
        facts,
        effect,
        result_url=plan_url("plan_exchange.index", command.plan_key),
        form_url=plan_url("plan_exchange.import_file", command.plan_key),
    )


def _offer_facts(package: ExchangePackage, changes: OfferChanges) -> Iterator[Fact]:
    new = {offer.reference for offer in changes.new}
    for offer in package.offers:
        content = read_file(offer.content.encode())
        budget = _("%(baht)s baht", baht=format_baht(project_budget(content, offer.uid)))
        lines = [content.items[offer.uid].body.name, f"{budget} · {describe_provinces(offer.provinces)}", offer.note]
        yield _("New or changed offer") if offer.reference in new else _("Project"), "\n".join(lines)
    for withdrawn in changes.withdrawn:
        yield _("Withdrawn offer"), withdrawn.name


def _answer_facts(package: ExchangePackage, skipped: list[AnswerEntry]) -> Iterator[Fact]:
    for answer in package.answers:
        outcome = str(OFFER_STATE_LABELS[OfferState(answer.outcome)])
        lines = [answer.name, f"{outcome}: {answer.into_name}" if answer.into_name else outcome, answer.reason]
        label = _("Skipped answer to an offer that this plan does not have") if answer in skipped else _("Project")
        yield label, "\n".join(lines).strip()


def _edition_facts(edition: EditionEntry) -> Iterator[Fact]:
    content = content_from_file(edition.content.encode())
    if edition.signer:
        yield _("Edition signed by"), _official(edition.signer)
    yield _("Edition hash"), edition.hash
    yield _("Projects"), f"{len(content.every(Project)):,}"
    yield _("Total (baht)"), format_baht(sum(content.money().values()))


def _official(official: Official) -> str:
    return f"{official.name} · {official.capacity} · {long_date(official.time)}"


describes(ImportSealedFile, _l("A sealed file from another office"), describe_import)
