"""The blueprint and the lookups that the survey pages share."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, redirect, request, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, current_access
from saanphaen.web.core.permissions.access_expectations import set_access_heading
from saanphaen.web.participation.stakeholders.layout import UnitFrame, add_tab, unit_frame, writable_frame
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess
from saanphaen.workflows.participation.surveys.errors import SurveyNotFound
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.queries import get_survey

UNIT_SURVEYS_PATH: Final = "/participation/<unit>/surveys"
SURVEY_PATH: Final = "/surveys/<int:survey_id>"

blueprint = Blueprint("surveys", __name__)
set_access_heading(blueprint, "participation")
add_tab("surveys.index", _l("Surveys"), 30, once_in=[Survey.unit])


def load_survey(read: Reading, survey_id: int, *, write: bool = False) -> tuple[Survey, UnitFrame]:
    """Return a survey that the user may read or change, with its unit's frame."""
    survey = get_survey(read.session, survey_id)
    if not current_access(ParticipationAccess).may_read(survey.unit):
        raise SurveyNotFound
    return survey, (writable_frame if write else unit_frame)(survey.unit)


def redirect_to_survey(page: str, survey_id: int) -> Response:
    """Redirect to one of a survey's pages."""
    return redirect(url_for(f"surveys.{page}", survey_id=survey_id), code=303)


def printed_url(path: str) -> str:
    """Return the complete URL of a public page."""
    return (composition().settings.site_url or request.url_root).rstrip("/") + path.removeprefix(request.script_root)
