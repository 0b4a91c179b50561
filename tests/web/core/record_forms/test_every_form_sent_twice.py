"""A form counts once if it arrives twice, and a changed answer is never confirmed and lost."""

import importlib
import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from saanphaen import web
from saanphaen.web.core.record_forms import FilterForm, Form
from tests.support.pages import resending_plugin
from tests.support.pages.resending_plugin import name_of, read_table

PUBLIC_FORMS = {
    "public.forms.OpinionForm",
    "public.invitation.views.InvitationForm",
    "public.support.views.OfferForm",
    "public.survey.reply_form.ReplyForm",
}
NOT_SENT_AGAIN = {
    "administration.privacy.forms.ExportForm": "It answers with a file, and every download must be logged.",
    "deadlines.holidays.imports.ImportNoteForm": "It only draws a field of an import's preview, and saves nothing.",
    "organization.staffing.staff_import.views.ImportReasonForm": "It only draws a field of an import's preview.",
    "notifications.settings_forms.WebhookForm": "It shows a new key once, so a repeat has to replace the unseen one.",
    "participation.committees.resolution_form.WordingForm": "It only lends its field to a task's form.",
    "organization.accounts.authentication.password_form.PasswordChangeForm": "The rule leaves out passwords.",
    "processes.text.editor_forms._EditorForm": "It only lends its fields to other forms, and is never submitted.",
}
# These forms are sent again only unchanged, because their answers are inputs that their templates draw.
WITHOUT_CHANGED_ANSWER = {
    "budget.action_plans.rules.forms.AnswersForm",
    "plans.attachments.publication.views.DecisionForm",
    "plans.exchange.forms.ImportForm",
}


def _is_product_module(name):
    return name.startswith("saanphaen.web.") and not re.search(r"\.(conversions|cli|release|frontend|__main__)\b", name)


def import_all_forms():
    for path in Path(web.__file__).parent.rglob("*.py"):
        name = ".".join(["saanphaen.web", *path.relative_to(Path(web.__file__).parent).with_suffix("").parts])
        if _is_product_module(name) and "Form" in path.read_text("utf-8"):
            importlib.import_module(name.removesuffix(".__init__"))


def declared_forms(base=Form):
    """Yield the product's forms that are posted. A base class is covered by its subclasses."""
    for form in base.__subclasses__():
        if _is_product_module(form.__module__) and form is not FilterForm:
            yield from declared_forms(form) if form.__subclasses__() else [form]


def test_each_declared_form_has_a_test_that_saves_it():
    import_all_forms()
    declared = {name_of(form) for form in declared_forms()} | PUBLIC_FORMS

    assert declared - read_table().keys() == NOT_SENT_AGAIN.keys()


@pytest.mark.slow
@pytest.mark.timeout(1_200)
def test_each_form_counts_once_and_loses_no_changed_answer(tmp_path, pytestconfig):
    table, report = read_table(), tmp_path / "results.json"
    options = [
        "-p",
        resending_plugin.__name__,
        "-p",
        "no:randomly",
        "-p",
        "no:cacheprovider",
        "-q",
        "-rfE",
        "--tb=line",
    ]
    options += [f"--resent-forms={report}", f"--basetemp={tmp_path / 'tests'}", "--show-capture=no"]

    run = subprocess.run(
        [sys.executable, "-m", "pytest", *options, *sorted(set(table.values()))],
        cwd=pytestconfig.rootpath,
        capture_output=True,
        text=True,
        check=False,
    )

    assert run.returncode == 0, run.stdout[-6000:] + run.stderr
    results = json.loads(report.read_text("utf-8"))
    assert table.keys() == results.keys(), "A test in the table no longer saves its form."
    assert [fault for result in results.values() for fault in result["faults"]] == []
    assert {name for name, result in results.items() if not result["changed"]} == WITHOUT_CHANGED_ANSWER
