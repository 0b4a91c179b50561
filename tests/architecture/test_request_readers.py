"""Only the listed files read a request's values themselves. All others declare a form or their inputs."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
READS_REQUEST = re.compile(r'request(\(\))?\.(form|args|values|files)\b|\bsent_values\(|ByKey\(""\)')
REASONS = {
    "web/api/common/oauth.py": "OAuth 2.0 prescribes the token request and its errors.",
    "web/api/v2/bodies.py": "It refuses query arguments that an API operation does not know.",
    "web/api/v2/deployments.py": "It receives the files of a deployment.",
    "web/budget/action_plans/screening/views.py": "The screening grid has inputs for each activity.",
    "web/budget/ledger/entry_form.py": "The statement grid has an amount for each budget line.",
    "web/budget/monitoring/reports/views.py": "The progress grid is a task form's widget.",
    "web/budget/monitoring/visits/views.py": "It receives uploaded photographs.",
    "web/budget/monitoring/year_end/list_form.py": "The year-end grid has inputs for each activity.",
    "web/budget/statements/views.py": "The grid of shares has an amount for each activity.",
    "web/core/forms/confirm_effects.py": "A confirmation page carries every entry of any form.",
    "web/core/forms/confirm_questions.py": "It asks the plausibility questions of any form.",
    "web/core/forms/repair_fields.py": "It is the editor of a process instance's variables.",
    "web/core/http/csrf_tokens.py": "It reads the CSRF token of any form.",
    "web/core/http/post_redirect_get.py": "It keeps all arguments in the URL of a stored page.",
    "web/core/http/submitted_forms.py": "It keeps every entry of a refused form.",
    "web/core/http/uploads.py": "It receives uploaded files.",
    "web/core/inputs.py": "It implements declared inputs.",
    "web/core/navigation.py": "It passes on the filters that each navigation page declares.",
    "web/core/pagination.py": "It reads the page number of any list, and keeps the other arguments in its links.",
    "web/core/record_forms/edit_form.py": "It reads the versions of a form's fields.",
    "web/core/record_forms/form.py": "It implements declared forms.",
    "web/core/record_forms/parameters.py": "It implements the hidden fields of declared forms.",
    "web/core/record_forms/uploads.py": "It implements the file fields of declared forms.",
    "web/core/repeated_forms/fingerprints.py": "It computes the digest of every entry of any form.",
    "web/core/repeated_forms/hooks.py": "It reads the token of any form.",
    "web/deadlines/holidays/imports.py": "It receives an upload and the ticked rows of its preview.",
    "web/conversions/steps/step_007_stored_forms/staffing_forms.py": "It reads a stored form in place of the request.",
    "web/imports/flow.py": "It receives the uploaded files of every import.",
    "web/imports/importer.py": "It passes the options of an upload to the importer's reader.",
    "web/imports/views.py": "It receives the grid in which the user corrects how a sheet is read.",
    "web/organization/accounts/reauthentication.py": (
        "It carries any submitted form through the identity confirmation page."
    ),
    "web/organization/staffing/staff_import/views.py": (
        "It receives the answers for each row of an uploaded staff list."
    ),
    "web/participation/committees/resolution_form.py": "It submits a diagram's task form from an agenda item.",
    "web/participation/invitations/task_page.py": "It compares the rows of a diagram's task form with the check-in.",
    "web/plans/checks/bulk_fixes.py": "It reads the cells of the grid that fixes findings.",
    "web/plans/checks/name_matching.py": "It is a grid with a choice for each typed name.",
    "web/plans/documents/form_versions.py": "It is the editor of print templates, and receives fonts.",
    "web/plans/documents/letterhead_form.py": "It receives the emblem, which is not kept in the file store.",
    "web/plans/documents/verification.py": "It receives a PDF that is checked and not stored.",
    "web/plans/projects/grid/bulk_form.py": "It reads the toolbar of the project grid.",
    "web/plans/projects/saving.py": "The project editor saves while the user types and does its own merging.",
    "web/plans/registration/questions.py": "It reads the answers to questions that an uploaded file raises.",
    "web/plans/required_files/forms.py": "It is a grid with a choice for each step and file.",
    "web/plans/seals/forms.py": "It receives a certificate, which is not kept in the file store.",
    "web/plans/writing/images.py": "It receives the images of the chapter editor.",
    "web/plans/writing/views.py": "The content editor saves while the user types and does its own merging.",
    "web/processes/drafts/uploads.py": "It receives the uploaded files of a process.",
    "web/processes/editor/decisions/views.py": "The decision table editor is a grid.",
    "web/simulation/demo/key_guard.py": "It reads the shared demo's key before any route is chosen.",
    "web/processes/editor/diagram_submission.py": "It receives the diagram editor's files.",
    "web/processes/editor/forms/actions.py": "The form editor merges and autosaves a field's settings.",
    "web/processes/editor/steps/actions.py": "The list editor's inputs depend on the step and the action.",
    "web/processes/repairs/forms.py": (
        "A repair contains the diagram's forms for skipped steps and for the corrected value."
    ),
    "web/processes/tasks/submission.py": "A task's diagram defines the fields of its form.",
    "web/processes/translations.py": "The translations are a grid with one input for each text.",
    "web/public/survey/reply_form.py": "It reads the form that is generated from a survey's questions.",
    "web/templates/macros/task_form.html": "It carries the paste report of a list that a diagram's form defines.",
}


@pytest.fixture(scope="module")
def readers():
    paths = [*(ROOT / "web").rglob("*.py"), *(ROOT / "web" / "templates").rglob("*.html")]
    return {path.relative_to(ROOT).as_posix() for path in paths if READS_REQUEST.search(path.read_text("utf-8"))}


def test_no_unlisted_file_reads_the_request(readers):
    assert sorted(readers - REASONS.keys()) == [], "Declare the inputs, as docs/recipes/add-a-page.md describes."


def test_every_listed_file_still_reads_the_request(readers):
    assert sorted(REASONS.keys() - readers) == [], "Remove these files from the list."
