"""Scripted actions that write the content of plans, with the commands that the web interface uses."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from workflows.organization.roles import UnitKind
from workflows.organization.units import add_unit
from workflows.plans.content.new_plan.copying import can_carry_over, carry_over
from workflows.plans.content.new_plan.default_chapters import begin_with_chapters, chapters_for
from workflows.plans.content.objects.kinds import Project, Section
from workflows.plans.content.objects.tree import Origin
from workflows.plans.content.offers.answering import derive
from workflows.plans.content.offers.sending import offer
from workflows.plans.content.storage.working_copy import WorkingCopy, writing
from workflows.plans.editions.lifecycle import get_document
from workflows.plans.handover.seal_on_send import sent_last
from workflows.plans.references.importing import Heading, import_tree, read_nodes
from workflows.simulation.replay.people import PROVINCES
from workflows.simulation.replay.sample_plans import FOLDER, TREE, Invented, Round, invented_uid, offices_of, said_in

if TYPE_CHECKING:
    import datetime as dt

    from engine import UnitOfWork


def seed_references(session: Session, now: dt.datetime) -> None:
    """Create the plans' reference data: the offices that lead projects, and the region's invented targets."""
    for unit in PROVINCES:
        for code, name in offices_of(unit).items():
            add_unit(session, code, kind=UnitKind.AGENCY, parent=unit, sector="regional", name_th=name, name_en=name)
    heading = Heading(code=TREE, title="เป้าหมายการพัฒนาภาคเหนือ (สมมติ)", from_year=2027, source="ข้อมูลสมมติ", area="NORTH")
    import_tree(session, heading, read_nodes((FOLDER / "region.json").read_bytes()), now=now)


def begin(uow: UnitOfWork, key: str, until: Round, *, looks_at_all: bool = True) -> None:
    """Start a plan from the last announced plan, and write the sample content of the round `until`.

    If there is no earlier plan, write all rounds up to `until`. With `looks_at_all`, mark all content as reviewed.
    """
    is_carried = can_carry_over(uow.session, get_document(uow.session, key))
    if is_carried:
        carry_over(uow, key)
    else:
        begin_with_chapters(uow, key)
    with writing(uow, key) as working_copy:
        _write(working_copy, until, whole=not is_carried)
        if looks_at_all:
            for uid in working_copy.content().items:
                working_copy.mark_seen(uid)


def amend(uow: UnitOfWork, key: str) -> None:
    """Apply the sample changes that result from a plan's consultation."""
    with writing(uow, key) as working_copy:
        _write(working_copy, Round.AMENDED, whole=False)


def offer_shared(uow: UnitOfWork, key: str) -> None:
    """Offer the cluster the projects that the province's sample file lists."""
    unit = key.rpartition("/")[2]
    offer_spec = said_in(unit)["offered"]
    offer(
        uow,
        key,
        [invented_uid(unit, project_key) for project_key in offer_spec["projects"]],
        note=offer_spec["note"],
        provinces=offer_spec["for"],
    )


def take_over(uow: UnitOfWork, key: str) -> None:
    """Copy the member provinces' projects that the sample file lists into the cluster's plan.

    Each copy gets the parent and the links of one of the cluster's own projects.
    """
    cycle, _slash, unit = key.rpartition("/")
    for spec in said_in(unit)["taken"]:
        member_key = f"{cycle}/{spec['from']}"
        edition = sent_last(uow.session, get_document(uow.session, member_key))
        assert edition is not None
        origin = Origin(plan=member_key, edition=edition, uid=invented_uid(spec["from"], spec["project"]))
        uid = derive(uow, key, origin)
        with writing(uow, key) as working_copy:
            content = working_copy.content()
            sibling = content.items[invented_uid(unit, spec["beside"])]
            assert isinstance(sibling.body, Project)
            working_copy.change(uid, replace(content.items[uid].body, links=sibling.body.links))
            working_copy.move(uid, sibling.parent)


def _write(copy: WorkingCopy, until: Round, *, whole: bool) -> None:
    """Write the sample content of the round `until`, or with `whole` that of all rounds up to it."""
    titles = chapters_for(copy.frame)
    uid_by_title = {section.body.name: section.uid for section in copy.content().every(Section)}
    plan = Invented(copy.frame, until, {number: uid_by_title[title] for number, title in titles.items()})
    keys = plan.said if whole else said_in(copy.frame.unit)[until]
    for key in keys:
        for content_object in plan.items(key, titles.get(key, "")):
            if copy.find(content_object.uid) is None:
                copy.add(content_object)
            else:
                copy.change(content_object.uid, content_object.body)
