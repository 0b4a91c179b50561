"""The survey routes' rows in the access table, which lists the response that each role gets.

Readers of a unit's participation pages see the results. Its planners and committee secretary run the surveys. `UNKNOWN`
as a response is 404, and `CHECKED` means that access is allowed but the input is invalid.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import write_lines as planner_lines
from web.core.permissions.access_terms import EVERYBODY, AccessTarget, ExpectedResponse, Route, line, under_heading
from web.participation.stakeholders.access import READ_LINES, write_lines

_UNKNOWN: Final = line(AccessTarget.UNKNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN)
_PUBLIC_GET: Final = (line(AccessTarget.KNOWN, EVERYBODY, ExpectedResponse.UNKNOWN), _UNKNOWN)
_PUBLIC_POST: Final = (
    line(AccessTarget.KNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.CHECKED),
    _UNKNOWN,
)
ROUTES: Final = (
    *under_heading(
        "participation",
        Route("GET", "surveys.index", _l("Surveys"), READ_LINES),
        Route("POST", "surveys.create", _l("Create a survey"), write_lines()),
        Route("GET", "surveys.show", _l("Survey results"), READ_LINES),
        Route("GET", "surveys.result", _l("Survey results"), READ_LINES),
        Route("GET", "surveys.export", _l("Results (Excel)"), READ_LINES),
        Route("GET", "surveys.poster", _l("Poster with QR code (PDF)"), READ_LINES),
        Route("GET", "surveys.paper_form", _l("Paper questionnaire (PDF)"), READ_LINES),
        Route("GET", "surveys.typing_sheet", _l("Sheet for typing paper replies (Excel)"), READ_LINES),
        Route("POST", "surveys.set_period", _l("Open the survey"), write_lines(ExpectedResponse.CHECKED)),
        Route("POST", "surveys.review", _l("Count these replies"), write_lines()),
        Route("POST", "surveys.make_need", _l("Add to the plan as a need"), planner_lines()),
        Route("GET", "surveys.questions", _l("Edit the questionnaire"), write_lines()),
        Route("GET", "surveys.question", _l("Edit the questionnaire"), write_lines()),
        Route("POST", "surveys.save_settings", _l("Edit the questionnaire"), write_lines(ExpectedResponse.CHECKED)),
        Route("POST", "surveys.save_question", _l("Edit the questionnaire"), write_lines(ExpectedResponse.CHECKED)),
        Route("POST", "surveys.delete", _l("Delete the survey"), write_lines(ExpectedResponse.CHECKED)),
        Route("GET", "surveys.invitees", _l("Invite stakeholders"), write_lines()),
        Route("POST", "surveys.change_invitees", _l("Create personal links"), write_lines()),
        Route("GET", "surveys.links", _l("All links (Excel)"), write_lines()),
        Route("GET", "surveys.slips", _l("QR slips for this page (PDF)"), write_lines()),
        Route("GET", "surveys.upload", _l("Import survey replies"), write_lines()),
        Route("POST", "surveys.read_upload", _l("Import survey replies"), write_lines(ExpectedResponse.CHECKED)),
        Route("POST", "surveys.apply", _l("Import survey replies"), write_lines()),
    ),
    *under_heading(
        "everybody",
        Route("GET", "public.survey", _l("Answer the survey"), _PUBLIC_GET),
        Route("POST", "public.send_survey", _l("Send my answers"), _PUBLIC_POST),
        Route("GET", "public.invited_survey", _l("Answer the survey"), _PUBLIC_GET),
        Route("POST", "public.send_invited_survey", _l("Send my answers"), _PUBLIC_POST),
    ),
)
