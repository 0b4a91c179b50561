"""Provides the data that all pages for writing a plan share: the outline, assignments and findings.

An object is a part of the plan, such as a chapter or an indicator, and can be assigned to an office to write. A finding
is a problem that the automatic checks have found, and a remark comes from a reviewing body.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cached_property

from flask_login import current_user

from saanphaen.engine import Task, TaskFilter
from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.checks.display import FindingView, remarks_at, unresolved_findings
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.plan_page.page import MAX_TASKS
from saanphaen.web.plans.working_copy import PROJECT_PAGE_KINDS, Workspace
from saanphaen.workflows.plans.content.assignments.submit_parts import is_fixable_by_office
from saanphaen.workflows.plans.content.editing import form_fields
from saanphaen.workflows.plans.content.new_plan.default_chapters import numbered_chapters
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Body, Issue, Project, Section, Target
from saanphaen.workflows.plans.content.objects.linked_goals import find_alignment_chapter
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.assigned_parts import AssignedPart, assigned_parts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.editions.required_files import SENDING_STEPS
from saanphaen.workflows.plans.queries.names import subjects
from saanphaen.workflows.plans.queries.remarks import RemarkView
from saanphaen.workflows.plans.states import FINAL_STATES


class WorkspaceView:
    """A working copy, prepared for the templates of one request."""

    def __init__(self, read: Reading, space: Workspace) -> None:
        self.space = space
        self.content = space.content
        self.now = read.now
        self.title = translated(subjects(read.session, [space.key])[space.key].title)
        # The user sees only the parts assigned to their office.
        self.is_office = space.content is not space.whole
        self.is_closed = space.document.state in FINAL_STATES
        self.assignments = assigned_parts(
            read, space.document, positions=current_user.actor.groups if self.is_office else None
        )
        open_parts = {uid: part for uid, part in self.assignments.items() if part.task and not self.is_closed}
        # what an office may change now
        self.share = OfficeShare.of(read.session, space.whole, open_parts) if self.is_office and open_parts else None
        has_parts = self.is_office and self.assignments
        self._inner_uids = OfficeShare.of(read.session, space.whole, self.assignments).inner_uids if has_parts else ()
        self.working_days = directory().day_counter(read.session, read.now)
        self.offices = directory().group_titles(
            read.session, {assignment.position for assignment in self.assignments.values()}
        )
        self.submission_task = _find_submission_task(read, space.key) if space.may_write else None

    @property
    def may_undo(self) -> bool:
        """Whether the user may still edit any part of the plan."""
        return self.space.may_write or (
            self.is_office and any(assignment.task for assignment in self.assignments.values())
        )

    def name_of(self, item: Item[Body]) -> str:
        """Return an item's name. An issue has its number in the whole plan, also for an office that sees one part."""
        return name_of(item, self.space.whole)

    def has_links_table(self, item: Item[Body]) -> bool:
        """Return whether the book prints the links to national plans in this chapter."""
        return item.uid == find_alignment_chapter(self.space.whole)

    def is_written_here(self, item: Item[Body]) -> bool:
        """Return whether an object is edited in the writing workspace rather than on the project pages."""
        return all(part.body.kind not in PROJECT_PAGE_KINDS for part in (item, *self.path(item)))

    def path(self, item: Item[Body]) -> list[Item[Body]]:
        """Return an object's ancestors, starting from the top."""
        path = []
        parent = self.content.parent_of(item)
        while parent is not None:
            path.append(parent)
            parent = self.content.parent_of(parent)
        return path[::-1]

    def may_change(self, item: Item[Body] | None) -> bool:
        """Return whether the user may edit an object and add to it. None means the plan itself."""
        if self.share is None or item is None:
            return self.space.may_write
        return self.share.has(self.space.whole, item.uid)

    def may_detach(self, item: Item[Body]) -> bool:
        """Return whether the user may move or remove an object with everything below it."""
        affected = (self.content.parent_of(item), *self.content.subtree(item.uid))
        return all(map(self.may_change, affected))

    def is_of_other_office(self, item: Item[Body]) -> bool:
        """Return whether an office sees an object only because it lies inside one of its own parts."""
        return item.uid in self._inner_uids

    def applicable_assignments(self, item: Item[Body]) -> list[AssignedPart]:
        """Return the assignments of an object and of its ancestors, the nearest first."""
        return [self.assignments[part.uid] for part in (item, *self.path(item)[::-1]) if part.uid in self.assignments]

    def parts(self, parent: Item[Body] | None, kind: Kind) -> list[Item[Body]]:
        """Return an object's children of one kind, or the top-level objects if `parent` is None."""
        return self.content.parts(parent.uid if parent else None, BODIES[kind])

    def kinds_below(self, item: Item[Body]) -> list[Kind]:
        """Return the kinds of object that can be added below an object."""
        return [kind for kind in form_fields.FIELDS_BY_KIND if item.body.kind in BODIES[kind].below]

    def possible_parents(self, item: Item[Body]) -> list[Item[Body]]:
        """Return the other parents to which an object can be moved."""
        excluded_uids = {item.parent, *(part.uid for part in self.content.subtree(item.uid))}
        candidates = (parent for parent in self.content.non_project_objects if parent.body.kind in item.body.below)
        return [parent for parent in candidates if parent.uid not in excluded_uids and self.may_change(parent)]

    def unseen(self, item: Item[Body]) -> bool:
        """Return whether an object, or any object that is edited on its page, has not been reviewed yet."""
        return any(part.unseen for part in self.on_page_of(item))

    def on_page_of(self, item: Item[Body]) -> list[Item[Body]]:
        """Return an object together with the objects that are edited on its page."""
        return self.content.subtree(item.uid) if isinstance(item.body, Issue | Target) else [item]

    def chapters(self) -> Iterator[tuple[str, Item[Section]]]:
        """Return the chapters in their order, each with its number."""
        return numbered_chapters(self.content)

    @property
    def writes_chapters(self) -> bool:
        """Whether the person may change the text of any chapter, or begin one."""
        return self.space.may_write or any(map(self.may_change, self.content.every(Section)))

    def supporting_objects(self, item: Item[Body]) -> list[Item[Body]]:
        """Return the objects that link to an object as something that they support."""
        return [part for part in self.content.items.values() if any(link.uid == item.uid for link in part.body.links)]

    @cached_property
    def projects(self) -> tuple[int, int]:
        """The number of projects and their total budget in satang."""
        return len(self.content.every(Project)), sum(self.content.money().values())

    @cached_property
    def unreviewed_objects(self) -> list[Item[Body]]:
        """The objects outside the projects that nobody has reviewed yet."""
        return [part for part in self.content.non_project_objects if part.unseen]

    @cached_property
    def blocking_count(self) -> int:
        """The number of causes that block the submission of the plan."""
        return len({open_finding.finding.cause for open_finding in self._open_findings if open_finding.blocks})

    def remarks(self, item: Item[Body] | None) -> list[RemarkView]:
        """Return the open remarks on the objects of one page, or all open remarks if `item` is None."""
        if item is None:
            return remarks_at(self.space.whole)
        return [remark for part in self.on_page_of(item) for remark in remarks_at(self.space.whole, part.uid)]

    def findings(self, items: Collection[Item[Body]] | None) -> list[FindingView]:
        """Return the open findings of some objects, or else all that the person sees. Blocking ones come first."""
        if items is None and not self.is_office:
            return unresolved_findings(self.space.whole)
        parts = self.content.non_project_objects if items is None else items
        uids = {part.uid for part in parts}
        open_findings = [open_finding for open_finding in self._open_findings if open_finding.finding.uid in uids]
        if not self.is_office:
            return open_findings
        return [open_finding for open_finding in open_findings if is_fixable_by_office(open_finding.finding)]

    @cached_property
    def _open_findings(self) -> list[FindingView]:
        return unresolved_findings(self.space.whole, with_projects=False)


def _find_submission_task(read: Reading, key: str) -> Task | None:
    """Return the open task with which the planners submit a plan."""
    tasks = read.tasks.find(TaskFilter(business_key=key), limit=MAX_TASKS)
    return next((task for task in tasks if (task.process_id, task.element_id) in SENDING_STEPS), None)
