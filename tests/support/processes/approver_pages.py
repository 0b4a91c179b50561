"""Opens the task pages around an approval that was inserted after a shipped task, while a driver plays the case."""

import json

from lxml import html

from saanphaen.web import create_app
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.organization.accounts import service
from saanphaen.workflows.organization.form_fields import fields_of
from saanphaen.workflows.processes.decision_tasks import SHIPPED_DECISIONS
from tests.support.processes.diagram_edits import APPROVAL
from tests.support.web import new_browser

# One position has a task for each member province, so an earlier answer might be about another province.
_SAME_POSITION_FOR_EACH_ITEM = ("cluster-plan", "record_member_input")


class ApproverPages:
    """Writes a text into each long field of the edited task, and looks for it in the approval and after its return."""

    def __init__(self, engine, url, folder, edit):
        settings = Settings(database_url=url, data_dir=folder, secret_key="k" * 40, demo=True, ckan_hosts=frozenset())
        self._app = create_app(settings, engine=engine, people=OrganizationDirectory())
        self._engine = engine
        self._edit = edit
        self._complete = engine.complete
        engine.complete = self._complete_with_texts
        self._texts = {}
        self._starts_empty = (edit.process_id, edit.step) in {*SHIPPED_DECISIONS, _SAME_POSITION_FOR_EACH_ITEM}
        self._is_returned = False
        self.approvals_seen = 0

    def visit(self, task, person, position):
        """Check the page of a task that is about to be done."""
        if task.name == APPROVAL and not self.approvals_seen:
            shown = self._page(task, person, position).text_content()
            assert [text for text in self._texts.values() if text not in shown] == []
            self.approvals_seen += 1
            self._is_returned = True  # The drivers return the work once.
        elif self._is_returned and self._is_edited(task):
            page = self._page(task, person, position)
            typed = {key: "".join(page.xpath("//textarea[@name=$name]/text()", name=f"v:{key}")) for key in self._texts}
            expected = dict.fromkeys(self._texts, "") if self._starts_empty else self._texts
            assert {key: text.strip() for key, text in typed.items()} == expected
            self._is_returned = False

    def _is_edited(self, task):
        return (task.process_id, task.element_id) == (self._edit.process_id, self._edit.step)

    def _complete_with_texts(self, task_id, answers, *arguments, **options):
        task = self._engine.task(task_id)
        if self._is_edited(task) and not self.approvals_seen:
            with self._engine.reading() as read:
                fields = list(fields_of(json.loads(read.deployments.form(task.definition_id, task.form_id))))
            self._starts_empty |= any(field["key"] == "outcome" for field in fields)
            keys = (field["key"] for field in fields if field["type"] == "textarea" and not _is_display_only(field))
            self._texts = {key: f"ข้อความในช่อง {key}" for key in keys}
            if "result" in self._texts:  # The driver of partnerships compares this one with the record.
                self._texts["result"] = answers["result"]
            answers = {**answers, **self._texts}
        return self._complete(task_id, answers, *arguments, **options)

    def _page(self, task, person, position):
        with self._engine.unit_of_work() as uow:
            if service.any_account(uow.session, login=person, person_id=person) is None:
                service.create_account(uow.session, person_id=person, login=person, password_hash=None, now=uow.now)
        browser = new_browser(self._app)
        assert browser.post("/demo/switch", {"person": person, "capacity": position}).status_code == 303
        response = browser.get(f"/tasks/{task.id}")
        assert response.status_code == 200
        return html.fromstring(response.text)


def is_approval_after_task(edit):
    """Return whether an edit inserts an approval after a person's task."""
    return edit.kind == "approve_after" and edit.is_at_user_task


def _is_display_only(field):
    return field.get("readonly") or field.get("saanphaen", {}).get("shown")
