"""The routes of the statistics catalogue."""

from saanphaen.web.data.editing.measure_form import EditMeasureForm
from saanphaen.web.data.releases.forms import BulkReleaseForm, ReleaseForm
from saanphaen.web.data.subscriptions.forms import ScheduleForm
from tests.web.core.record_forms.routes import ADDS, NoOverwrite, OwnVersion, Versioned
from tests.web.core.record_forms.routes.imports import PREVIEWED

_RENAMED = "test_an_older_release_form_does_not_undo_a_colleagues_rename"

ROUTES = {
    "data_editing.add": ADDS,
    "data_editing.save": Versioned(EditMeasureForm, "test_an_edit_is_logged_and_does_not_overwrite_a_colleagues"),
    "data_editing.archive": NoOverwrite("It archives or restores a measure as its button says, and keeps all values."),
    "data_editing.save_value": OwnVersion("shown", "test_a_correction_asks_only_if_a_colleague_was_quicker"),
    "data_editing.choose_sources": OwnVersion(
        "last_batch", "test_one_source_can_be_chosen_for_all_pages_but_not_for_later_reports"
    ),
    "data_imports.upload": ADDS,
    "data_imports.apply": PREVIEWED,
    "data_imports.apply_files": OwnVersion(
        "file-<id>", "test_files_are_imported_together_unless_they_change_a_value_or_have_a_question"
    ),
    "data_releases.release": Versioned(ReleaseForm, _RENAMED),
    "bulk_releases.release": Versioned(BulkReleaseForm, _RENAMED),
    "data_subscriptions.add": ADDS,
    "data_subscriptions.change": (
        Versioned(ScheduleForm, "test_an_older_schedule_form_keeps_a_colleagues_schedule"),
        NoOverwrite("Its buttons check for changes, set a table aside or unsubscribe, and imported values stay."),
    ),
}
