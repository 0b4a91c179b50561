"""Declares plans, planning cycles and their content to the web application.

The numbers in `Ordered` and `order` are sort keys across all areas. A navigation page's `key` is its keyboard shortcut.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import PLANS, SETUP, NavigationPage
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.data.uses import CITING_USES, MEASURE_USES
from saanphaen.web.plans.attachments.agency_files import agency_files_panel
from saanphaen.web.plans.attachments.publication.task_panel import private_files_slots
from saanphaen.web.plans.checks import install_panels as install_checks_panels
from saanphaen.web.plans.checks.blueprint import blueprint as checks_blueprint
from saanphaen.web.plans.correction_notes.template_globals import install_correction_notes
from saanphaen.web.plans.correction_notes.views import blueprint as corrections_blueprint
from saanphaen.web.plans.cycles import blueprint as cycles_blueprint
from saanphaen.web.plans.cycles.cancellation import CANCELLABLE
from saanphaen.web.plans.cycles.undo_reschedule import RESCHEDULING
from saanphaen.web.plans.data_requests.task_page import install_panels as install_data_requests_panels
from saanphaen.web.plans.data_requests.views import blueprint as data_requests_blueprint
from saanphaen.web.plans.documents import blueprint as documents_blueprint
from saanphaen.web.plans.documents import install_panels as install_documents_panels
from saanphaen.web.plans.editions.measure_uses import citing_uses, measure_uses
from saanphaen.web.plans.exchange.task_panel import exchange_slots
from saanphaen.web.plans.exchange.views import blueprint as exchange_blueprint
from saanphaen.web.plans.needs.views import blueprint as needs_blueprint
from saanphaen.web.plans.panels.agendas import register as register_agendas
from saanphaen.web.plans.panels.circulars import circular_slots
from saanphaen.web.plans.panels.covering_letter import covering_letter_slots
from saanphaen.web.plans.panels.invitation_letter import invitation_letter_panel, send_invitation_panel
from saanphaen.web.plans.panels.notice_period import notice_slots
from saanphaen.web.plans.panels.review_dossiers import dossier_rows, dossier_slots
from saanphaen.web.plans.panels.task_panels import register as register_task_panels
from saanphaen.web.plans.panels.texts_for_partners import register as register_texts_for_partners
from saanphaen.web.plans.paper_records import blueprint as paper_records_blueprint
from saanphaen.web.plans.paper_records import install_panels as install_paper_records_panels
from saanphaen.web.plans.projects import install_panels as install_projects_panels
from saanphaen.web.plans.projects.blueprint import blueprint as projects_blueprint
from saanphaen.web.plans.projects.blueprint import sealed as sealed_projects_blueprint
from saanphaen.web.plans.projects.call.task_panel import call_slots
from saanphaen.web.plans.references import blueprint as references_blueprint
from saanphaen.web.plans.registration import blueprint as registration_blueprint
from saanphaen.web.plans.required_files import blueprint as required_files_blueprint
from saanphaen.web.plans.routes import blueprint as plans_blueprint
from saanphaen.web.plans.seals.views import blueprint as seals_blueprint
from saanphaen.web.plans.search import SOURCES as SEARCH_SOURCES
from saanphaen.web.plans.subpages import SUBPAGES
from saanphaen.web.plans.withdrawable import WITHDRAWABLE
from saanphaen.web.plans.writing import blueprint as writing_blueprint
from saanphaen.web.plans.writing import install_panels as install_writing_panels
from saanphaen.workflows.core.ordering import Ordered


def _install_plans_panels(panels: Panels) -> None:
    """Register the task page's panels about a plan."""
    register_task_panels(panels)
    register_agendas(panels)
    register_texts_for_partners(panels)
    panels.contribute(dossier_slots, order=6, details=["comparison", "remarks"])
    panels.contribute(circular_slots, order=6, details=["documents"])
    panels.contribute(call_slots, order=10, details=[])
    panels.contribute(notice_slots, order=2, details=["about"])
    panels.contribute(invitation_letter_panel, order=1, details=["documents"])
    panels.contribute(send_invitation_panel, order=2, details=[])
    panels.contribute(agency_files_panel, order=9, details=["documents"])
    panels.contribute(covering_letter_slots, order=9, details=["documents"])
    panels.contribute(exchange_slots, order=1, details=[])
    panels.contribute(private_files_slots, order=1, details=[])
    panels.add_row_notes(dossier_rows)


AREA: Final = WebArea(
    withdrawable=(RESCHEDULING, *CANCELLABLE, *WITHDRAWABLE),
    blueprints=(
        plans_blueprint,
        cycles_blueprint,
        writing_blueprint,
        needs_blueprint,
        projects_blueprint,
        sealed_projects_blueprint,
        checks_blueprint,
        documents_blueprint,
        seals_blueprint,
        corrections_blueprint,
        required_files_blueprint,
        data_requests_blueprint,
        references_blueprint,
        registration_blueprint,
        paper_records_blueprint,
        exchange_blueprint,
    ),
    set_up=(install_correction_notes,),
    navigation=(
        NavigationPage(
            endpoint="plans.index",
            label=_l("Plans"),
            icon="journal-text",
            key="KeyP",
            about=_l("Every plan that you may see, with its documents"),
            section=PLANS,
            order=30,
            keywords="provincial provinces clusters planning cycles rounds submissions "
            "แผนจังหวัด แผนกลุ่มจังหวัด แผนพัฒนา รอบการจัดทำแผน รอบแผน สถานะการส่งแผน",
            blueprints=(
                "action_plans",
                "action_rules",
                "cycles",
                "findings",
                "ministry_answers",
                "needs",
                "objections",
                "paper_records",
                "plan_exchange",
                "projects",
                "proposals",
                "ranking",
                "registration",
                "screening",
                "writing",
            ),
            template="plans/index.html",
        ),
        NavigationPage(
            endpoint="project_search.index",
            label=_l("Projects"),
            icon="geo-alt",
            key="KeyC",
            about=_l("Find projects by name, location and budget"),
            section=PLANS,
            order=120,
            keywords="search all provinces ค้นหาโครงการ บัญชีโครงการ",
            redirects_to=("project_search.on_map",),
            template="projects/search.html",
        ),
        NavigationPage(
            endpoint="references.tree_form",
            label=_l("National and regional goals"),
            icon="diagram-3",
            key="",
            about=_l("Import the goals that plans link to"),
            section=SETUP,
            order=185,
            keywords="strategy master plans ยุทธศาสตร์ชาติ แผนแม่บท",
            template="references/import.html",
        ),
        NavigationPage(
            endpoint="required_files.index",
            label=_l("File requirements"),
            icon="file-earmark-text",
            key="KeyQ",
            about=_l("The files a plan needs at each step"),
            section=SETUP,
            order=170,
            keywords="required attachments documents เอกสารแนบ สิ่งที่ส่งมาด้วย",
            redirects_to=("findings.rules",),
            template="required_files/index.html",
        ),
        NavigationPage(
            endpoint="documents.index",
            label=_l("Forms and letters"),
            icon="file-earmark-text",
            key="KeyJ",
            about=_l("Form versions"),
            section=SETUP,
            order=180,
            keywords="document templates แม่แบบเอกสาร หนังสือราชการ",
            template="documents/index.html",
        ),
        NavigationPage(
            endpoint="seals.index",
            label=_l("Office seals"),
            icon="key",
            key="",
            about=_l("Our certificate and those of other offices"),
            section=SETUP,
            order=265,
            keywords="digital signatures certificates ลายมือชื่อดิจิทัล ใบรับรอง",
            template="seals/index.html",
        ),
    ),
    task_panels=(
        Ordered(120, install_checks_panels),
        Ordered(150, install_paper_records_panels),
        Ordered(160, install_documents_panels),
        Ordered(180, install_writing_panels),
        Ordered(190, install_projects_panels),
        Ordered(200, _install_plans_panels),
        Ordered(210, install_data_requests_panels),
    ),
    provides=(MEASURE_USES.provided_by(measure_uses), CITING_USES.provided_by(citing_uses)),
    search=(*SEARCH_SOURCES, *SUBPAGES),
)
