"""Sends offices' proposals to a province without the pages of the call."""

from __future__ import annotations

import datetime as dt

from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.content.offers.answering import OfferReply, record_offer_answer
from saanphaen.workflows.plans.content.offers.sending import propose_to_province
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid
from saanphaen.workflows.plans.editions.lifecycle import get_document


def propose_for_office(uow, plan_key, office, names, baht=1_000):
    """Return the IDs of the new revisions."""
    frame = load_plan_frame(uow.session, get_document(uow.session, plan_key))
    activity = Activity(name="งาน", money=(Money(year=frame.first_year, satang=baht * 100),))
    projects = [Item(uid=derive_uid(office, name), body=Project(name=name)) for name in names]
    parts = [Item(uid=derive_uid(project.uid), body=activity, parent=project.uid) for project in projects]
    uids = {office: [project.uid for project in projects]}
    return [row.id for row in propose_to_province(uow, plan_key, Content(frame, [*projects, *parts]), uids)]


def return_office_proposal(uow, plan_key, office):
    (offer_id,) = propose_for_office(uow, plan_key, office, ["โครงการซ่อมแซมฝายเพื่อการเกษตร"])
    reply = OfferReply(outcome="returned", reason="โปรดระบุพื้นที่", due=uow.now.date() + dt.timedelta(days=14))
    record_offer_answer(uow, plan_key, offer_id, reply)
