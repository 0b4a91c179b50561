"""Previews and imports a list (a spreadsheet of projects or indicators) or a Word document into a plan.

An import is one unit of work. The plan's writers may import, and so may an office within its share, which is the part
assigned to it. Manual edits in the plan are kept, except in the rows named in `overriding`.
"""

from __future__ import annotations

from collections.abc import Collection
from functools import partial
from typing import TYPE_CHECKING

from saanphaen.workflows.imports.errors import QuestionsOpen, require_answered
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.formats.docx.passages import Text
from saanphaen.workflows.plans.content.imports.edits import ManualEdits
from saanphaen.workflows.plans.content.imports.lines import ParsedList
from saanphaen.workflows.plans.content.imports.preview import ListImportProposal, propose_list_import
from saanphaen.workflows.plans.content.imports.project_pairs import earlier_list_ids, load_earlier_lists
from saanphaen.workflows.plans.content.imports.strategies import load_strategies
from saanphaen.workflows.plans.content.linking.planned_projects import PROPOSAL_LINKER
from saanphaen.workflows.plans.content.objects.name_matching import OfficeAndAreaMatcher
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import PlanFrame
from saanphaen.workflows.plans.content.storage.cache import get_working_content, working_copy_version
from saanphaen.workflows.plans.content.storage.working_copy import (
    edit_working_copy_or_share,
    get_writable_plan,
    get_writable_plan_and_share,
)

if TYPE_CHECKING:
    from saanphaen.engine import Actor, UnitOfWork
    from saanphaen.workflows.plans.content.imports.chapters import TextImportChoices, TextProposal


def frame_for_list(read: UnitOfWork, plan_key: str) -> PlanFrame:
    """Return the plan's frame, which `read_list` needs. Raises the same errors as `get_writable_plan`."""
    return load_plan_frame(read.session, get_writable_plan(read, plan_key))


def preview_list_import(
    read: UnitOfWork,
    plan_key: str,
    parsed_list: ParsedList,
    *,
    actor: Actor | None = None,
    without: Collection[RowLocation] = (),
    overriding: Collection[RowLocation] = (),
) -> ListImportProposal:
    """Return the changes that a list would make if `actor`, by default the current user, imported it.

    The rows in `without` are left out. Raises the same errors as `get_writable_plan`.
    """
    document, share = get_writable_plan_and_share(read, plan_key, actor=actor)
    content = get_working_content(read.session, document)
    matcher = OfficeAndAreaMatcher.of(read.session, document.unit)
    edits = ManualEdits(read.session, document.id, content)
    strategies = load_strategies(read.session, content.frame)
    return propose_list_import(
        content,
        parsed_list,
        matcher,
        without=without,
        share=share,
        edits=edits,
        overriding=overriding,
        strategies=strategies,
        earlier_lists=partial(load_earlier_lists, read.session, document.id, content),
    )


def import_target_version(read: UnitOfWork, plan_key: str, *, actor: Actor | None = None) -> object:
    """Return a value that changes with everything that the previews read. Under the plan's lock, it stays the same."""
    document, share = get_writable_plan_and_share(read, plan_key, actor=actor)
    frame = load_plan_frame(read.session, document)
    return (
        frame,
        share,
        working_copy_version(read.session, document.id),
        earlier_list_ids(read.session, document.id),
        OfficeAndAreaMatcher.of(read.session, document.unit).office_names,
        [(node.code, node.name) for node in load_strategies(read.session, frame)],
    )


def apply_list_import(uow: UnitOfWork, plan_key: str, parsed_list: ParsedList, proposal: ListImportProposal) -> None:
    """Write the changes that `preview_list_import` has proposed for a list.

    The caller holds the plan's lock, and has checked that `import_target_version` is the same as at the preview. The
    errors of `get_writable_plan` are raised too.

    Raises:
        ContentTooLarge: The plan would have too many objects.
        QuestionsOpen: The reader has a question about the file, a row may be a project that the plan has, a figure is
            doubtful, or a changed project has money in a year that the list lacks.
    """
    require_answered(parsed_list.interpretation)
    if proposal.has_open_question:
        raise QuestionsOpen
    with edit_working_copy_or_share(uow, plan_key) as copy:
        # changes in an exported workbook count as manual edits
        copy.is_import = not any(line.uid for line in parsed_list.lines)
        added = set()
        for item in proposal.items:
            if (stored := copy.find(item.uid)) is None:
                following = proposal.inserted_before.get(item.uid)
                copy.add(item, before=following if copy.has_child(item.parent, item.body.kind, following) else None)
                added.add(item.uid)
                continue
            copy.change(item.uid, item.body)
            if item.parent != stored.parent:
                copy.move(item.uid, item.parent)
        copy.remove_all(proposal.removed)
        if copy.document.is_action_plan:
            PROPOSAL_LINKER.get()(uow, copy, added)


def preview_text(
    read: UnitOfWork, plan_key: str, text: Text, choices: TextImportChoices, *, actor: Actor | None = None
) -> TextProposal:
    """Return the changes that a document would make if `actor`, by default the current user, imported it.

    Raises the same errors as `get_writable_plan`.
    """
    from saanphaen.workflows.plans.content.imports.chapters import propose_text
    from saanphaen.workflows.plans.content.imports.edited_book import text_as_printed

    document, share = get_writable_plan_and_share(read, plan_key, actor=actor)
    as_printed = partial(text_as_printed, read.session, document.id)
    return propose_text(get_working_content(read.session, document), text, choices, share=share, as_printed=as_printed)


def apply_text_import(uow: UnitOfWork, plan_key: str, proposal: TextProposal) -> None:
    """Write the changes that `preview_text` has proposed, under the same conditions as `apply_list_import`."""
    if proposal.open_pairs or proposal.open_conflicts:
        raise QuestionsOpen
    with edit_working_copy_or_share(uow, plan_key) as copy:
        for chapter in proposal.changes:
            assert chapter.item is not None
            # A new chapter has revision 0.
            if chapter.item.revision:
                copy.change(chapter.item.uid, chapter.item.body)
                if chapter.is_moved:
                    copy.move(chapter.item.uid, chapter.item.parent, before=chapter.before)
            else:
                copy.add(chapter.item, before=chapter.before)
