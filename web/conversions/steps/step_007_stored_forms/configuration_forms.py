"""Reads the stored forms about message templates, printed forms and rules."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask_babel import force_locale

from saanphaen.web.conversions.steps.step_007_stored_forms.stored_form import Converter, StoredForm, fill_from_stored
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.notifications import MESSAGE_TEXTS
from saanphaen.web.notifications.template_editor import TemplateSelection, effective_template
from saanphaen.web.organization.substitutes.views import RuleForm
from saanphaen.web.plans.checks.blocking_rules import blocking_rules_command, step_with_code
from saanphaen.web.plans.documents.form_versions import form_version_command, normalize_fields
from saanphaen.web.plans.required_files.views import required_files_command
from saanphaen.workflows.notifications.template_commands import ChangeMessageText
from saanphaen.workflows.notifications.template_syntax import LANGUAGES
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated
from saanphaen.workflows.organization.approvals.rule_command import ChangeApprovalRule
from saanphaen.workflows.organization.staffing.substitutes import ChangeSubstitutes
from saanphaen.workflows.plans.documents.form_commands import AddFormVersion
from saanphaen.workflows.plans.process.step_rule_commands import ChangeBlockingFindings, ChangeRequiredFiles


def _stored_message_text(read: Reading, stored_form: StoredForm) -> ChangeMessageText:
    """Return the change of a message template.

    The form names neither the template nor its language, so they are found by the title and old text in the summary.
    """
    title, _label, texts = stored_form.summary.split("\n", 2)
    names: set[str] = set()
    for locale in LANGUAGES:
        with force_locale(locale):
            names.update(name for name, label in MESSAGE_TEXTS.items() if str(label) == title)
    current_templates = {
        (name, code): effective_template(read, TemplateSelection(name, code, None))
        for name in names
        for code in LANGUAGES
    }
    matches = [key for key, old in current_templates.items() if texts.startswith(f"{old.subject}\n{old.body}\n")]
    if len(matches) != 1:
        raise RequestOutdated
    subject, body = (
        "" if stored_form.first("act") == "shipped" else stored_form.first(part).replace("\r\n", "\n").strip()
        for part in ("subject", "body")
    )
    return ChangeMessageText(
        *matches[0], subject, body, stored_form.number("seen"), stored_form.first("reason").strip()
    )


def _stored_substitutes(read: Reading, stored_form: StoredForm) -> ChangeSubstitutes:
    return fill_from_stored(read, RuleForm(read, stored_form.arguments["role"]), stored_form.form).command(
        stored_form.number("seen")
    )


def _stored_blocking_rules(read: Reading, stored_form: StoredForm) -> ChangeBlockingFindings:
    return blocking_rules_command(read, step_with_code(stored_form.fields.get("step", "")), stored_form.fields)


def _stored_form_version(_read: Reading, stored_form: StoredForm) -> AddFormVersion:
    return form_version_command(normalize_fields(stored_form.fields))


def _stored_required_files(_read: Reading, stored_form: StoredForm) -> ChangeRequiredFiles:
    return required_files_command(stored_form.fields)


def _stored_approval_rule(_read: Reading, stored_form: StoredForm) -> ChangeApprovalRule:
    return ChangeApprovalRule(tuple(stored_form.form.get("act", ())), stored_form.first("reason").strip())


CONVERTERS: Final[Mapping[str, Converter]] = {
    "message_texts.save": _stored_message_text,
    "substitutes.change": _stored_substitutes,
    "findings.save_rules": _stored_blocking_rules,
    "papers.save": _stored_form_version,
    "enclosures.save": _stored_required_files,
    "processes.save_repair_rule": _stored_approval_rule,
}
