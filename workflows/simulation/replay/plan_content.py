"""Scripted actions that write the content of plans, with the commands that the web interface uses.

The content comes from sample files, which divide it into rounds of writing (`Round`). A plan's key has the form
`cycle/unit`, and its working copy is its editable state.
"""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import add_unit
from saanphaen.workflows.plans.content.new_plan.copying import can_carry_over, carry_over
from saanphaen.workflows.plans.content.new_plan.default_chapters import begin_with_chapters, chapters_for
from saanphaen.workflows.plans.content.objects.kinds import Project, Section
from saanphaen.workflows.plans.content.objects.tree import ObjectOrigin
from saanphaen.workflows.plans.content.offers.answering import take_from_edition
from saanphaen.workflows.plans.content.offers.follow_up import acknowledge
from saanphaen.workflows.plans.content.offers.record import open_disagreements
from saanphaen.workflows.plans.content.offers.sending import offer_projects
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.handover.seal_on_send import last_submitted_number
from saanphaen.workflows.plans.references.importing import TreeHeading, import_tree, read_nodes
from saanphaen.workflows.simulation.replay.people import PROVINCES
from saanphaen.workflows.simulation.replay.sample_plans import (
    REGIONAL_TARGETS_TREE,
    SAMPLE_PLANS_FOLDER,
    Round,
    SamplePlan,
    invented_uid,
    load_sample,
    offices_of,
)

if TYPE_CHECKING:
    import datetime as dt

    from saanphaen.engine import UnitOfWork


def seed_references(session: Session, now: dt.datetime) -> None:
    """Create the plans' reference data: the offices that lead projects, and the region's invented targets."""
    for unit in PROVINCES:
        for code, name in offices_of(unit).items():
            add_unit(session, code, kind=UnitKind.AGENCY, parent=unit, sector="regional", name_th=name, name_en=name)
    heading = TreeHeading(
        code=REGIONAL_TARGETS_TREE,
        title="เป้าหมายการพัฒนาภาคเหนือ (สมมติ)",
        from_year=2027,
        source="ข้อมูลสมมติ",
        area="NORTH",
    )
    import_tree(session, heading, read_nodes((SAMPLE_PLANS_FOLDER / "region.json").read_bytes()), now=now)


def begin_sample_plan(uow: UnitOfWork, key: str, until: Round, *, mark_reviewed: bool = True) -> None:
    """Start a plan from the last announced plan, and write the sample content of the round `until`.

    If there is no earlier plan, write all rounds up to `until`. With `mark_reviewed`, mark all content as reviewed.
    """
    is_carried = can_carry_over(uow.session, get_document(uow.session, key))
    if is_carried:
        carry_over(uow, key)
    else:
        begin_with_chapters(uow, key)
    with edit_working_copy(uow, key) as working_copy:
        _write_sample_content(working_copy, until, all_rounds=not is_carried)
        if mark_reviewed:
            for uid in working_copy.content().items:
                working_copy.mark_seen(uid)


def amend(uow: UnitOfWork, key: str) -> None:
    """Apply the sample changes that result from a plan's consultation."""
    with edit_working_copy(uow, key) as working_copy:
        _write_sample_content(working_copy, Round.AMENDED, all_rounds=False)


def offer_projects_to_cluster(uow: UnitOfWork, key: str) -> None:
    """Offer the cluster the projects that the province's sample file lists."""
    unit = key.rpartition("/")[2]
    offer_spec = load_sample(unit)["offered"]
    offer_projects(
        uow,
        key,
        [invented_uid(unit, project_key) for project_key in offer_spec["projects"]],
        note=offer_spec["note"],
        provinces=offer_spec["for"],
    )


def adopt_member_projects(uow: UnitOfWork, key: str) -> None:
    """Copy the member provinces' projects that the sample file lists into the cluster's plan.

    Each copy gets the parent and the links of one of the cluster's own projects.
    """
    cycle, _slash, unit = key.rpartition("/")
    for spec in load_sample(unit)["taken"]:
        member_key = f"{cycle}/{spec['from']}"
        edition = last_submitted_number(uow.session, get_document(uow.session, member_key))
        assert edition is not None
        origin = ObjectOrigin(plan=member_key, edition=edition, uid=invented_uid(spec["from"], spec["project"]))
        uid, _is_copied = take_from_edition(uow, key, origin)
        with edit_working_copy(uow, key) as working_copy:
            content = working_copy.content()
            sibling = content.items[invented_uid(unit, spec["beside"])]
            assert isinstance(sibling.body, Project)
            working_copy.change(uid, replace(content.items[uid].body, links=sibling.body.links))
            working_copy.move(uid, sibling.parent)


def explain_disagreements(uow: UnitOfWork, key: str) -> None:
    """Record why the projects that a province shares with its cluster stay in both plans."""
    disagreements = open_disagreements(uow.session, get_document(uow.session, key))
    for offer_id in sorted({disagreement.proposal.current.row.id for disagreement in disagreements}):
        acknowledge(uow, key, offer_id, "จังหวัดและกลุ่มจังหวัดดำเนินการคนละพื้นที่")


def _write_sample_content(working_copy: WorkingCopy, until: Round, *, all_rounds: bool) -> None:
    """Write the sample content of the round `until`, or with `all_rounds` that of all rounds up to it."""
    titles = chapters_for(working_copy.frame)
    uid_by_title = {section.body.name: section.uid for section in working_copy.content().every(Section)}
    plan = SamplePlan(working_copy.frame, until, {number: uid_by_title[title] for number, title in titles.items()})
    keys = plan.specs if all_rounds else load_sample(working_copy.frame.unit)[until]
    for key in keys:
        for content_object in plan.items(key, titles.get(key, "")):
            if working_copy.find(content_object.uid) is None:
                working_copy.add(content_object)
            else:
                working_copy.change(content_object.uid, content_object.body)
