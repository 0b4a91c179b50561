"""A survey's downloads: the poster, the paper form, the sheet for typing paper replies, and the results."""

from __future__ import annotations

from collections.abc import Iterator

from flask import url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download, download_sheet
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.labels import SECTORS
from saanphaen.web.participation.surveys.blueprint import SURVEY_PATH, blueprint, load_survey, printed_url
from saanphaen.web.participation.surveys.labels import AUDIENCES, group_tables
from saanphaen.web.plans.documents.printed_downloads import download_print
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value, as_workbook
from saanphaen.workflows.imports.readers.kinds.participation.survey_replies.reader import NUMBER_HEADING
from saanphaen.workflows.participation.documents.surveys import printed_form
from saanphaen.workflows.participation.surveys.imports.mapping import SECTOR_ORDER
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.queries import districts_of, written_answers
from saanphaen.workflows.participation.surveys.questions import QuestionKind, SurveyQuestion
from saanphaen.workflows.participation.surveys.results import SurveyResults
from saanphaen.workflows.plans.documents.posters import Notice, NoticeKind, render_notice


def describe_last_day(survey: Survey) -> str:
    """Return the sentence that names a survey's last day, if it has one."""
    return str(_("Open for replies until %(day)s", day=long_date(survey.last_day))) if survey.last_day else ""


@blueprint.get(f"{SURVEY_PATH}/poster.pdf")
@signed_in
@describe_route(_l("Poster with QR code (PDF)"), expect.UNIT_READERS)
def poster(survey_id: int) -> Response:
    """Send a poster with the QR code of the public form."""
    with reading() as read, force_locale("th"):
        survey = load_survey(read, survey_id)[0]
        day = day_of(read.now)
        url = printed_url(url_for("public.survey", survey_id=survey.id))
        scan = _("Scan with LINE or the camera of your telephone")
        notice = Notice(NoticeKind.POSTER, survey.owner.name_th, survey.title, describe_last_day(survey), url, scan)
    with heavy_computation():
        return download_print(render_notice(notice, day), f"survey-{survey_id}-poster.pdf", "application/pdf")


@blueprint.get(f"{SURVEY_PATH}/form.pdf")
@signed_in
@describe_route(_l("Paper questionnaire (PDF)"), expect.UNIT_READERS)
def paper_form(survey_id: int) -> Response:
    """Send the questionnaire for printing."""
    with reading() as read, force_locale("th"), heavy_computation():
        survey = load_survey(read, survey_id)[0]
        pdf = printed_form(survey, _paper_questions(survey), day_of(read.now))
    return download_print(pdf, f"survey-{survey_id}-form.pdf", "application/pdf")


@blueprint.get(f"{SURVEY_PATH}/form.xlsx")
@signed_in
@describe_route(_l("Sheet for typing paper replies (Excel)"), expect.UNIT_READERS)
def typing_sheet(survey_id: int) -> Response:
    """Send an empty table with a column for each question of the paper form."""
    with reading() as read, force_locale("th"):
        questions = _paper_questions(load_survey(read, survey_id)[0])
    headings = [NUMBER_HEADING, *(f"{number}. {question.text}" for number, question in enumerate(questions, 1))]
    return download_sheet(ExportSheet(f"survey-{survey_id}-paper", headings, []), "xlsx")


@blueprint.get(f"{SURVEY_PATH}/results.xlsx")
@signed_in
@describe_route(_l("Results (Excel)"), expect.UNIT_READERS)
def export(survey_id: int) -> Response:
    """Send what the result pages show, with open and invited replies on separate sheets."""
    headings = [
        _("Question"),
        _("Grouped by"),
        _("Group"),
        _("Respondents"),
        _("Answer given"),
        _("Times given"),
        "%",
        _("Average rating"),
        _("Answers without a score"),
    ]
    sheets = []
    texts = list[list[Value]]()
    with reading() as read:
        survey = load_survey(read, survey_id)[0]
        for invited, name in AUDIENCES.items():
            results = SurveyResults(read.session, survey, invited=invited)
            sheets.append(ExportSheet(str(name), headings, list(_result_rows(survey, results))))
            for question in filter(results.total, results.questions):
                texts += (
                    [str(name), question.text, *row]
                    for row in read.session.execute(written_answers(survey, question.key, invited=invited))
                )
    sheets.append(
        ExportSheet(_("Written answers"), [_("Group"), _("Question"), _("Answer given"), _("Times given")], texts)
    )
    return download(as_workbook(sheets), f"survey-{survey_id}-results.xlsx", XLSX)


def _result_rows(survey: Survey, results: SurveyResults) -> Iterator[list[Value]]:
    for question in results.questions:
        if total := results.total(question):
            for heading, rows in [("", [(_("All"), total)]), *group_tables(survey, results.breakdown(question))]:
                for name, tally in rows:
                    unrated = tally.unrated if question.scores else None
                    for option in total.ranked:
                        figures = (tally.counts[option], tally.percent(option), tally.average, unrated)
                        yield [question.text, heading, name, tally.answered, question.label(option), *figures]


def _paper_questions(survey: Survey) -> list[SurveyQuestion]:
    return [
        *survey.questions,
        SurveyQuestion(0, _("District"), QuestionKind.SINGLE, tuple(districts_of(survey.unit).values())),
        SurveyQuestion(0, _("Sector"), QuestionKind.SINGLE, tuple(str(SECTORS[sector]) for sector in SECTOR_ORDER)),
    ]
