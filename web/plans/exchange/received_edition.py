"""Shows an edition from another installation with the overview and lists of an ordinary edition."""

from __future__ import annotations

from flask import render_template
from flask_login import current_user

from saanphaen.engine import sought_words
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.text.exchange_files import incoming_label
from saanphaen.web.plans.editions.page import build_content_page
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.workflows.plans.content.offers.queries import cluster_project_uids, offers_to
from saanphaen.workflows.plans.content.offers.received_editions import received_edition
from saanphaen.workflows.plans.content.overview import overview_of
from saanphaen.workflows.plans.content.projects.summaries import summary_of
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.exchange.queries import received_pdf
from saanphaen.workflows.plans.states import PlanLevel


class ReceivedEditionQuery(Query):
    """The words to search for among the projects, or the one project to show."""

    text = Code(name="q")
    project_uid = Code(name="to")


def render_received_edition(read: Reading, document: Document, sender: str) -> str:
    """Render the newest edition that a unit has sent to a plan."""
    file, content = received_edition(read.session, document, sender)
    query = ReceivedEditionQuery()
    projects = content.map_projects(summary_of)
    matches = None
    if query.project_uid in projects:
        matches = {query.project_uid}
    elif words := sought_words(query.text):
        matches = {uid for uid, project in projects.items() if all(word in project.search_text for word in words)}
    may_copy = document.level == PlanLevel.CLUSTER and not document.is_action_plan and may_draft(current_user, document)
    copies = (
        cluster_project_uids(get_working_content(read.session, document), offers_to(read.session, document))
        if may_copy
        else {}
    )
    return render_template(
        "plan_exchange/edition.html",
        heading=incoming_label(file.kind, file.edition, file.sender),
        file=file,
        book=received_pdf(read.session, file),
        source=content.frame.plan,
        overview=overview_of(content),
        page=build_content_page(content, (), matches),
        query=query,
        is_filtered=matches is not None,
        copyable=projects if may_copy else (),
        copies=copies,
    )
