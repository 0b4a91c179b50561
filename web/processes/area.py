"""Declares the inbox, the task page and process administration to the web application.

An area is one feature of the application. The numbers in `Ordered` and `order` sort its entries among those of other
areas, and a navigation page's `key` is its keyboard shortcut.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.declarations.web_area import WebArea
from saanphaen.web.core.navigation import PEOPLE, PROCESSES, WORK, NavigationPage
from saanphaen.web.core.task_forms.schema import UPLOAD
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.organization.approvals.refusals import MARK_REFUSAL
from saanphaen.web.processes.instances.case_status import case_status_slots
from saanphaen.web.processes.instances.case_withdrawal import OWN_CASE
from saanphaen.web.processes.instances.earlier_answers import earlier_answers_panel
from saanphaen.web.processes.requests.page import request_slots
from saanphaen.web.processes.requests.views import blueprint as requests_blueprint
from saanphaen.web.processes.routes import blueprint as processes_blueprint
from saanphaen.web.processes.search import SOURCES as SEARCH_SOURCES
from saanphaen.web.processes.start import find_case_subjects
from saanphaen.web.processes.subpages import SUBPAGES
from saanphaen.web.processes.tasks import blueprint as tasks_blueprint
from saanphaen.web.processes.tasks.completion.error_display import attach_error_to_form
from saanphaen.web.processes.tasks.completion.reopen import COMPLETED_TASK
from saanphaen.web.processes.tasks.page_sections.timeouts import timeout_slots
from saanphaen.web.processes.tasks.uploads import readable_file_options, submitted_files_slots
from saanphaen.workflows.core.ordering import Ordered


def _install_processes_panels(panels: Panels) -> None:
    """Add what the task page shows about the processes that administrators have added."""
    panels.add_subjects(find_case_subjects)
    panels.contribute(request_slots, order=0, details=[])
    panels.contribute(timeout_slots, order=0, details=[])
    panels.contribute(case_status_slots, order=0, details=[])
    panels.add_reference(UPLOAD, readable_file_options)
    panels.contribute(submitted_files_slots, order=0, details=[])
    panels.contribute(earlier_answers_panel, order=1, details=["documents"])


AREA: Final = WebArea(
    withdrawable=(OWN_CASE, COMPLETED_TASK),
    blueprints=(tasks_blueprint, requests_blueprint, processes_blueprint),
    navigation=(
        NavigationPage(
            endpoint="tasks.inbox",
            label=_l("My work"),
            icon="inbox",
            key="KeyI",
            about=_l("Tasks for you and your office"),
            section=WORK,
            order=20,
            keywords="inbox awaiting signature รอลงนาม งานค้าง",
            redirects_to=("processes.new_matter", "processes.start"),
            blueprints=("confirmations", "conversation", "requests"),
            template="tasks/inbox.html",
        ),
        NavigationPage(
            endpoint="processes.index",
            label=_l("Processes"),
            icon="diagram-3",
            key="KeyD",
            about=_l("Diagrams in use and their versions"),
            section=PROCESSES,
            order=160,
            keywords="workflows running cases ขั้นตอนการทำงาน ผังงาน",
            tab_label=_l("In use"),
            template="processes/index.html",
        ),
        NavigationPage(
            endpoint="processes.drafts",
            label=_l("Process drafts"),
            icon="pencil",
            key="",
            about=_l("Draw, change and approve processes"),
            section=PROCESSES,
            order=162,
            keywords="edit diagram editor BPMN แก้ไขแผนภาพ",
            tab_label=_l("Drafts"),
            redirects_to=("processes.begin_draft",),
            template="processes/drafts.html",
        ),
        NavigationPage(
            endpoint="processes.repair_requests",
            label=_l("Repairs of running cases"),
            icon="arrow-clockwise",
            key="",
            about=_l("Repairs to approve"),
            section=PROCESSES,
            order=164,
            keywords="fix correct mistakes แก้ไขเรื่อง ย้อนขั้นตอน",
            tab_label=_l("Repairs"),
            redirects_to=("processes.save_repair_rule",),
            template="processes/repairs.html",
        ),
        NavigationPage(
            endpoint="processes.translations",
            label=_l("Translations"),
            icon="chat-left-text",
            key="",
            about=_l("English texts for steps and forms"),
            section=PROCESSES,
            order=166,
            keywords="translate language แปลภาษาอังกฤษ",
            is_setting=True,
            redirects_to=("processes.save_translations",),
            template="processes/translations.html",
        ),
        NavigationPage(
            endpoint="processes.roles",
            label=_l("Role names"),
            icon="pencil",
            key="KeyN",
            about=_l("Rename roles and see where they are used"),
            section=PEOPLE,
            order=270,
            keywords="roles positions job titles บทบาทและตำแหน่ง ชื่อตำแหน่ง",
            is_setting=True,
            redirects_to=("processes.create_role", "processes.role", "processes.name_role"),
            template="processes/roles.html",
        ),
    ),
    task_panels=(Ordered(240, _install_processes_panels),),
    provides=(MARK_REFUSAL.provided_by(attach_error_to_form),),
    search=(*SEARCH_SOURCES, *SUBPAGES),
)
