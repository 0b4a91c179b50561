"""The messages for the error codes of importing a file and undoing an import."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "import_questions_open": _l("Nothing was imported. Answer the question about the file first."),
    "import_in_use": _l("This import cannot be undone, because later work depends on it."),
    "import_already_undone": _l("This import has already been undone. You can import the file again."),
    "import_nothing_to_undo": _l("This import has no changes to undo."),
    "import_undo_unavailable": _l(
        "This import cannot be undone here. It was made with an earlier release, or the record of its changes has "
        "been deleted. Correct the items individually."
    ),
    "import_preview_outdated": _l("This import has changed since the page was opened. Review it again."),
    "invalid_choice": _l("This choice does not fit the file. Open the preview again and choose one of its options."),
    "list_unreadable": _l("This file cannot be read as a list. Save it as .xlsx or .csv, and choose it again."),
}
