"""Confirms who pays for the funding sources of a draft."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.linking.offices import follow_register
from saanphaen.workflows.plans.content.objects.funder_proposals import source_key, with_chosen_funders
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.funder_answers import funding_sources, unconfirmed_sources
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class FunderChanged(DomainError):
    """Expected the source's funder as it was shown, but a colleague has confirmed another; look again."""

    code = "funder_changed"
    user_message = N_("A colleague has just confirmed another funder for this source. Save again to replace it.")


def confirm_funders(
    uow: UnitOfWork, plan_key: str, chosen: Mapping[str, Funder], shown: Mapping[str, str] | None = None
) -> int:
    """Confirm the funders of some sources, by `FundingSource.key`, and return how many answers are new.

    `shown` has the confirmed funders that the writer saw. A choice that repeats one of them is no new answer.

    Raises:
        NotAuthorized: The actor is not a writer of the plan.
        FunderChanged: A colleague has meanwhile confirmed another funder. Its `field` is the source's key.
    """
    with edit_working_copy(uow, plan_key) as copy:
        content = copy.content()
        answered: dict[str, Funder] = {}
        for source in funding_sources(uow.session, content):
            seen = source.confirmed if shown is None else shown.get(source.key) or None
            funder = chosen.get(source.key)
            if funder is None or funder in {seen, source.confirmed}:
                continue
            if source.confirmed not in {None, seen}:
                raise FunderChanged(field=source.key)
            copy.funder_answers.record(uow, copy.document, source.text, funder)
            answered[source_key(source.text)] = funder
        for item in content.items.values():
            body = with_chosen_funders(copy.frame, item, lambda text: answered.get(source_key(text)))
            if body != item.body:
                copy.change(item.uid, body, reviewed=not item.unseen)
    return len(answered)


def propose_funders(uow: UnitOfWork, document: Document) -> None:
    """Take the unconfirmed money that an earlier release stored out of the own budget. The plan must have a draft."""
    content = get_working_content(uow.session, document)
    uids = {uid for source in unconfirmed_sources(uow.session, content) for uid in source.project_uids}
    if not uids:
        return
    with uow.as_system():
        copy = WorkingCopy(uow, document)
        copy.is_import = True  # A later import must not take the funder for a writer's edit.
        for item in (part for uid in sorted(uids) for part in content.subtree(uid)):
            copy.change(item.uid, item.body, reviewed=not item.unseen)  # Saving an object proposes its funders.
        copy.save()


def prepare_new_draft(uow: UnitOfWork, document: Document) -> None:
    """Bring the content that a draft takes over from a sealed edition up to date."""
    follow_register(uow, document)
    propose_funders(uow, document)
