"""What every page of the workspace has: the outline, who has which part, and the findings beside the text."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cached_property

from flask_login import current_user

from engine import Task, TaskFilter
from web.core.composition import Reading, directory
from web.core.text.translated_names import translated
from web.plans.checks.display import Shown, remarks_at, waiting_in
from web.plans.editions.object_descriptions import name_of
from web.plans.plan_page.page import MOST_TASKS
from web.plans.working_copy import OF_PROJECTS, Workspace
from workflows.plans.content.assignments.submit_parts import is_for_an_office
from workflows.plans.content.editing import form_fields
from workflows.plans.content.new_plan.default_chapters import numbered
from workflows.plans.content.objects.kinds import BODIES, Body, Issue, Project, Section, Target
from workflows.plans.content.objects.linked_goals import links_chapter
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.ownership.assigned_parts import Assigned, assigned_parts
from workflows.plans.editions.required_files import SENDING_STEPS
from workflows.plans.queries.names import subjects
from workflows.plans.queries.remarks import ObservationView
from workflows.plans.states import FINAL_STATES


class Desk:
    """A working copy as the pages of one request tell it."""

    def __init__(self, read: Reading, space: Workspace) -> None:
        self.space, self.content, self.now = space, space.content, read.now
        self.title = translated(subjects(read.session, [space.key])[space.key].title)
        self.is_office = space.content is not space.whole
        self.is_closed = space.document.state in FINAL_STATES
        self.given = assigned_parts(read, space.document, to=current_user.actor.groups if self.is_office else None)
        self.working_days = directory().day_counter(read.session, read.now)
        self.offices = directory().group_titles(read.session, {one.position for one in self.given.values()})
        self.sending = _sending(read, space.key) if space.may_write else None

    @property
    def may_undo(self) -> bool:
        """Whether the person still changes anything in the plan."""
        return self.space.may_write or (self.is_office and any(one.task for one in self.given.values()))

    def name_of(self, item: Item[Body]) -> str:
        """Return an item's name. An issue has its number in the whole plan, also for an office that sees one part."""
        return name_of(item, self.space.whole)

    def has_links_table(self, item: Item[Body]) -> bool:
        """Tell whether the book prints the links to national plans in this chapter."""
        return item.uid == links_chapter(self.space.whole)

    def is_written_here(self, item: Item[Body]) -> bool:
        """Tell whether an object has its page in this room, and not among the projects."""
        return all(one.body.kind not in OF_PROJECTS for one in (item, *self.path(item)))

    def path(self, item: Item[Body]) -> list[Item[Body]]:
        """Return what an object stands below, from the top."""
        path = []
        above = self.content.above(item)
        while above is not None:
            path.append(above)
            above = self.content.above(above)
        return path[::-1]

    def may_change(self, item: Item[Body] | None) -> bool:
        """Tell whether the person changes an object and what is below it; for None, the plan itself."""
        if not self.is_office or self.is_closed or item is None:
            return self.space.may_write
        return any(one.task is not None for one in self.given_around(item))

    def given_around(self, item: Item[Body]) -> list[Assigned]:
        """Return the assignments in which an object lies, the nearest first."""
        return [self.given[one.uid] for one in (item, *self.path(item)[::-1]) if one.uid in self.given]

    def parts(self, parent: Item[Body] | None, kind: Kind) -> list[Item[Body]]:
        """Return those of a kind below an object, or directly in the plan."""
        return self.content.parts(parent.uid if parent else None, BODIES[kind])

    def kinds_below(self, item: Item[Body]) -> list[Kind]:
        """Return what can be added below an object."""
        return [kind for kind in form_fields.OWN if item.body.kind in BODIES[kind].below]

    def homes(self, item: Item[Body]) -> list[Item[Body]]:
        """Return the other objects below which one may stand."""
        own = {item.parent, *(one.uid for one in self.content.within(item.uid))}
        fitting = (one for one in self.content.beside_projects if one.body.kind in item.body.below)
        return [one for one in fitting if one.uid not in own and self.may_change(one)]

    def unseen(self, item: Item[Body]) -> bool:
        """Tell whether nobody has looked yet at an object, or at one that is written on its page."""
        return any(one.unseen for one in self.on_page_of(item))

    def on_page_of(self, item: Item[Body]) -> list[Item[Body]]:
        """Return an object with those that are written on its page."""
        return self.content.within(item.uid) if isinstance(item.body, Issue | Target) else [item]

    def chapters(self) -> Iterator[tuple[str, Item[Section]]]:
        """Return the chapters in their order, each with its number."""
        return numbered(self.content)

    @property
    def writes_chapters(self) -> bool:
        """Whether the person may change the text of any chapter, or begin one."""
        return self.space.may_write or any(map(self.may_change, self.content.every(Section)))

    def serving(self, item: Item[Body]) -> list[Item[Body]]:
        """Return the objects that name another as what they serve."""
        return [one for one in self.content.items.values() if any(link.uid == item.uid for link in one.body.links)]

    @cached_property
    def projects(self) -> tuple[int, int]:
        """How many projects there are, and their satang."""
        return len(self.content.every(Project)), sum(self.content.money().values())

    @cached_property
    def to_look_at(self) -> list[Item[Body]]:
        """The objects of this room that nobody has looked at yet."""
        return [one for one in self.content.beside_projects if one.unseen]

    @cached_property
    def blocking(self) -> int:
        """The number of causes that block the submission of the plan."""
        return len({one.finding.cause for one in self._waiting if one.blocks})

    def remarks(self, item: Item[Body] | None) -> list[ObservationView]:
        """Return the open remarks on what is written on the page of an object; without one, all."""
        if item is None:
            return remarks_at(self.space.whole)
        return [remark for one in self.on_page_of(item) for remark in remarks_at(self.space.whole, one.uid)]

    def findings(self, items: Collection[Item[Body]] | None) -> list[Shown]:
        """Return the open findings of some objects, or else all that the person sees. Blocking ones come first."""
        if items is None and not self.is_office:
            return waiting_in(self.space.whole)
        wanted = self.content.beside_projects if items is None else items
        uids = {one.uid for one in wanted}
        found = [one for one in self._waiting if one.finding.uid in uids]
        if not self.is_office:
            return found
        return [one for one in found if is_for_an_office(one.finding)]

    @cached_property
    def _waiting(self) -> list[Shown]:
        return waiting_in(self.space.whole, with_projects=False)


def _sending(read: Reading, key: str) -> Task | None:
    """Return the open task by which the writers send a plan on."""
    tasks = read.tasks.find(TaskFilter(business_key=key), limit=MOST_TASKS)
    return next((one for one in tasks if (one.process_id, one.element_id) in SENDING_STEPS), None)
