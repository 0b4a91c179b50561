"""Previews a list or a document for a plan, and takes it in: in one unit of work, for those who write it or a part."""

from __future__ import annotations

from collections.abc import Collection
from functools import partial
from typing import TYPE_CHECKING

from workflows.imports.errors import require_answered
from workflows.imports.readers.findings import Place
from workflows.imports.readers.formats.docx.passages import Text
from workflows.plans.content.imports.chapters import Choices, TextProposal, propose_text
from workflows.plans.content.imports.edited_book import text_as_printed
from workflows.plans.content.imports.edits import Edits
from workflows.plans.content.imports.lines import Listed
from workflows.plans.content.imports.preview import Proposal, propose
from workflows.plans.content.objects.name_matching import Surroundings
from workflows.plans.content.objects.rows import frame_of
from workflows.plans.content.objects.tree import Frame
from workflows.plans.content.storage.cache import content_of
from workflows.plans.content.storage.working_copy import writable, writable_share, writing_parts

if TYPE_CHECKING:
    from engine import Actor, UnitOfWork


def frame_for_list(read: UnitOfWork, plan_key: str) -> Frame:
    """Return what `read_list` must know of a plan; raises what `writable` raises."""
    return frame_of(read.session, writable(read, plan_key))


def preview(
    read: UnitOfWork, plan_key: str, listed: Listed, *, actor: Actor | None = None, overriding: Collection[Place] = ()
) -> Proposal:
    """Return what a list of the actor, or of another, would do; raises what `writable` raises."""
    document, share = writable_share(read, plan_key, actor=actor)
    content = content_of(read.session, document)
    around, edits = Surroundings.of(read.session, document.unit), Edits(read.session, document.id, content)
    return propose(content, listed, around, share=share, edits=edits, overriding=overriding)


def take(
    uow: UnitOfWork,
    plan_key: str,
    listed: Listed,
    *,
    without: Collection[Place] = (),
    overriding: Collection[Place] = (),
) -> Proposal:
    """Take a list in but for some rows, and return what it did; raises what `writable` raises.

    Raises:
        ContentTooLarge: The plan would have too many objects.
        QuestionsOpen: The reader has a question about the file.
    """
    require_answered(listed.interpretation)
    with writing_parts(uow, plan_key) as copy:
        before = copy.content()
        around = Surroundings.of(uow.session, copy.frame.unit)
        edits = Edits(uow.session, copy.document.id, before)
        proposal = propose(
            before, listed, around, without=without, share=copy.share, edits=edits, overriding=overriding
        )
        copy.by_list = not any(line.uid for line in listed.lines)  # a workbook of ours is changed by hand
        for item in proposal.items:
            if item.uid not in before.items:
                copy.add(item)
                continue
            copy.change(item.uid, item.body)
            if item.parent != before.items[item.uid].parent:
                copy.move(item.uid, item.parent)
        for uid in filter(copy.find, proposal.removed):
            copy.remove(uid)
    return proposal


def preview_text(
    read: UnitOfWork, plan_key: str, text: Text, choices: Choices, *, actor: Actor | None = None
) -> TextProposal:
    """Return what a document of the actor, or of another, would do; raises what `writable` raises."""
    document, share = writable_share(read, plan_key, actor=actor)
    as_printed = partial(text_as_printed, read.session, document.id)
    return propose_text(content_of(read.session, document), text, choices, share=share, as_printed=as_printed)


def take_text(uow: UnitOfWork, plan_key: str, text: Text, choices: Choices) -> TextProposal:
    """Take a document in, and return what it did; raises what `take` raises."""
    with writing_parts(uow, plan_key) as copy:
        as_printed = partial(text_as_printed, uow.session, copy.document.id)
        proposal = propose_text(copy.content(), text, choices, share=copy.share, as_printed=as_printed)
        for one in proposal.changes:
            assert one.item is not None
            if one.item.revision:
                copy.change(one.item.uid, one.item.body)
            else:
                copy.add(one.item, before=one.before)
    return proposal
