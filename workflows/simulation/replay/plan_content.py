"""What the people of a script do to the content of their plans, by the commands that the pages use."""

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
    """Write what the plans choose from: the offices that lead projects, and invented targets of the region."""
    for unit in PROVINCES:
        for code, name in offices_of(unit).items():
            add_unit(session, code, kind=UnitKind.AGENCY, parent=unit, sector="regional", name_th=name, name_en=name)
    heading = Heading(code=TREE, title="เป้าหมายการพัฒนาภาคเหนือ (สมมติ)", from_year=2027, source="ข้อมูลสมมติ", area="NORTH")
    import_tree(session, heading, read_nodes((FOLDER / "region.json").read_bytes()), now=now)


def begin(uow: UnitOfWork, key: str, until: Round, *, looks_at_all: bool = True) -> None:
    """Begin a plan with the one announced last and write a round into it; without one, write all rounds until then."""
    is_carried = can_carry_over(uow.session, get_document(uow.session, key))
    (carry_over if is_carried else begin_with_chapters)(uow, key)
    with writing(uow, key) as copy:
        _write(copy, until, whole=not is_carried)
        for uid in copy.content().items if looks_at_all else ():
            copy.mark_seen(uid)


def amend(uow: UnitOfWork, key: str) -> None:
    """Write into a plan what its consultation has led to."""
    with writing(uow, key) as copy:
        _write(copy, Round.AMENDED, whole=False)


def offer_shared(uow: UnitOfWork, key: str) -> None:
    """Offer to the cluster what a province's file names."""
    unit = key.rpartition("/")[2]
    said = said_in(unit)["offered"]
    offer(uow, key, [invented_uid(unit, one) for one in said["projects"]], note=said["note"], provinces=said["for"])


def take_over(uow: UnitOfWork, key: str) -> None:
    """Copy into a cluster's plan the projects of its members that its file names, and let them serve its own ends."""
    cycle, _slash, unit = key.rpartition("/")
    for taken in said_in(unit)["taken"]:
        member = f"{cycle}/{taken['from']}"
        edition = sent_last(uow.session, get_document(uow.session, member))
        assert edition is not None
        origin = Origin(plan=member, edition=edition, uid=invented_uid(taken["from"], taken["project"]))
        uid = derive(uow, key, origin)
        with writing(uow, key) as copy:
            content = copy.content()
            beside = content.items[invented_uid(unit, taken["beside"])]
            assert isinstance(beside.body, Project)
            copy.change(uid, replace(content.items[uid].body, links=beside.body.links))
            copy.move(uid, beside.parent)


def _write(copy: WorkingCopy, until: Round, *, whole: bool) -> None:
    titles = chapters_for(copy.frame)
    present = {one.body.name: one.uid for one in copy.content().every(Section)}
    plan = Invented(copy.frame, until, {number: present[title] for number, title in titles.items()})
    for key in plan.said if whole else said_in(copy.frame.unit)[until]:
        for item in plan.items(key, titles.get(key, "")):
            if copy.find(item.uid) is None:
                copy.add(item)
            else:
                copy.change(item.uid, item.body)
