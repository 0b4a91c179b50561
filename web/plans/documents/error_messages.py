"""The messages for the error codes of generated documents."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

MESSAGES: Final = {
    "papers_not_ready": _l("The forms of this edition are not ready yet. Decide when they are, or return it."),
    "papers_settled": _l("The forms are ready, or are being generated. Check the current status."),
    "not_printed": _l("The forms could not be printed. Try again, or tell the administrator."),
    "forms_changed": _l("Somebody has changed some of this in the meantime. Review it again, then save."),
    "font_refused": _l("This file is not a font. Choose a TrueType or OpenType file (.ttf, .otf)."),
    "letter_number_refused": _l("Enter the number that the registry gave, such as 0017.2/1234."),
    "letter_number_changed": _l("A colleague has changed this letter. Check its number above before you save again."),
    "emblem_refused": _l("This image cannot be printed. Choose a PNG or JPEG file of at most 500 KB."),
}
