"""The form that edits a message template."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import NamedTuple

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.record_forms import EditForm, LongText, Text
from saanphaen.web.notifications.messages import template_language
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.notifications.template_syntax import (
    MAX_BODY_LENGTH,
    MAX_SUBJECT_LENGTH,
    InvalidTemplate,
    check_template,
)
from saanphaen.workflows.notifications.templates import WordingChanged


class StoredTemplate(NamedTuple):
    """The template in force. Its version is 0 if nobody has saved one."""

    version: int
    text: template_language.MessageTemplate


class TemplateForm(EditForm[StoredTemplate]):
    """A template's subject and text. `check` decides what is required, because that depends on the button."""

    merges = False

    subject = Text(_l("Subject"), limit=MAX_SUBJECT_LENGTH, required=False, one_of=True)
    body = LongText(_l("Text"), limit=MAX_BODY_LENGTH, required=False, one_of=True, height=14)
    reason = Text(_l("Reason"), limit=MAX_REASON_LENGTH, required=False, one_of=True, stored=False)
    # The button that was pressed: "preview", "shipped" to restore the default, or otherwise save.
    act = Parameter(str)

    def __init__(
        self,
        read: Reading,
        load: Callable[[Reading], StoredTemplate],
        initial: Mapping[str, object] | None,
        *,
        language: str,
        needs_reason: bool,
    ) -> None:
        super().__init__(load(read), initial)
        self._load = load
        for key in ("subject", "body"):
            self.change(key, attributes={"lang": language})
        if not needs_reason:
            self.omit("reason")

    @override
    def values_of(self, template: StoredTemplate, /) -> Mapping[str, object]:
        return {"subject": template.text.subject, "body": template.text.body}

    @override
    def state_of(self, template: StoredTemplate, /) -> object:
        return template.version

    @override
    def lock(self, uow: UnitOfWork) -> StoredTemplate:
        """Read the template again. There may be no row to lock, so the command also checks its version."""
        return self._load(uow)

    @override
    def check(self, _read: Reading, /) -> None:
        if self.act != "shipped":
            try:
                check_template(self.subject, self.body)
            except InvalidTemplate as error:
                self.add_error(str(error.facts["field"]), str(template_language.error_message(error)))
        if "reason" in self.fields and self.act != "preview" and not self.reason:
            self.add_error("reason", _("Enter a short reason."))

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, WordingChanged):
            raise error  # The view answers with a new form, which has the present version.
        super().show_refusal(error)

    def text(self) -> template_language.MessageTemplate:
        """Return the entered template, or an empty one, which restores the default."""
        if self.act == "shipped":
            return template_language.MessageTemplate("", "", "")
        return template_language.MessageTemplate(self.subject, self.body, "")
