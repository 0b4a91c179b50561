"""The list of surveys, a survey's status and results, and the commands on those pages.

Replies from the public and from invited stakeholders are shown separately. Held replies are suspected spam. Planners
can copy a result into the plan as a "need", which is an entry in its list of people's problems.
"""

from __future__ import annotations

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import func, select
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query, RecordId
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.stakeholders.layout import unit_frame
from saanphaen.web.participation.surveys import labels
from saanphaen.web.participation.surveys.blueprint import (
    SURVEY_PATH,
    UNIT_SURVEYS_PATH,
    blueprint,
    load_survey,
    redirect_to_survey,
)
from saanphaen.web.participation.surveys.forms import NeedForm, PeriodForm
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.participation.surveys import commands, queries
from saanphaen.workflows.participation.surveys.errors import HeldRepliesChanged
from saanphaen.workflows.participation.surveys.models import Survey
from saanphaen.workflows.participation.surveys.plan_input import (
    AdoptedNeed,
    add_need,
    adopt_written_answer,
    plan_for_needs,
    written_need_uid,
)
from saanphaen.workflows.participation.surveys.questions import QuestionKind
from saanphaen.workflows.participation.surveys.replies import review_held
from saanphaen.workflows.participation.surveys.results import SurveyResults
from saanphaen.workflows.plans.content.editing.agency_needs import need_uids


class ResultQuery(Query):
    """Whose replies are shown, and which option."""

    invited = Parameter(lambda text: text == "1")
    option = RecordId()


class ReviewAction(Action):
    """A batch of held replies, its size on the page, and the decision."""

    batch = Code()
    shown = Parameter(int)
    delete = Button()


@blueprint.get(UNIT_SURVEYS_PATH)
@signed_in
@describe_route(_l("Surveys"), expect.UNIT_READERS)
def index(unit: str) -> str:
    """List a unit's surveys."""
    frame = unit_frame(unit)
    with reading() as read:
        page = offset_page("page", read.session.scalar(select(func.count(Survey.id)).filter_by(unit=unit)) or 0)
        surveys = read.session.scalars(queries.surveys_of(unit).offset(page.offset).limit(page.size)).all()
        counts = queries.reply_counts(read.session, [survey.id for survey in surveys])
        return render_template(
            "surveys/index.html", frame=frame, surveys=surveys, counts=counts, page=page, words=labels, now=read.now
        )


@blueprint.post(UNIT_SURVEYS_PATH)
@signed_in
@describe_route(_l("Create a survey"), expect.UNIT_PLANNERS_AND_SECRETARY)
def create(unit: str) -> Response:
    """Create a survey with the default questions."""
    return redirect_to_survey("show", transact(lambda uow: commands.create_survey(uow, unit).id))


@blueprint.get(SURVEY_PATH)
@signed_in
@describe_route(_l("Survey results"), expect.UNIT_READERS)
def show(survey_id: int) -> str:
    """Show a survey's status and overall results."""
    with reading() as read:
        return _overview(read, survey_id)


@blueprint.post(f"{SURVEY_PATH}/period")
@signed_in
@describe_route(_l("Open the survey"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def set_period(survey_id: int) -> Response | tuple[str, int]:
    """Open a survey, change its last day, or close it. Closing works even if a colleague has changed that day."""
    with reading() as read:
        form = PeriodForm(read, load_survey(read, survey_id, write=True)[0])
    if form.close:
        confirm_outcome(transact(lambda uow: commands.open_until(uow, survey_id, None)), _("The survey is closed."))
    elif not form.submit(lambda uow: commands.open_until(uow, survey_id, form.last_day)):
        with reading() as read:
            return _overview(read, survey_id, form), form.status
    return redirect_to_survey("show", survey_id)


@blueprint.post(f"{SURVEY_PATH}/held")
@signed_in
@describe_route(_l("Count these replies"), expect.UNIT_PLANNERS_AND_SECRETARY)
def review(survey_id: int) -> Response | tuple[str, int]:
    """Accept or delete a batch of held replies."""
    action = ReviewAction()
    try:
        count = transact(
            lambda uow: review_held(uow, survey_id, action.batch, accept=not action.delete, shown=action.shown)
        )
    except HeldRepliesChanged as error:
        flash(specific_error_message(error), "due")
        with reading() as read:
            return _overview(read, survey_id), 409
    done = (
        _("Replies deleted: %(count)s.", count=f"{count:,}")
        if action.delete
        else _("Replies that count now: %(count)s.", count=f"{count:,}")
    )
    confirm_outcome(count, done, otherwise=_("Someone else has already acted on this. Check the current status."))
    return redirect_to_survey("show", survey_id)


@blueprint.get(f"{SURVEY_PATH}/results/<int:key>")
@signed_in
@describe_route(_l("Survey results"), expect.UNIT_READERS)
def result(survey_id: int, key: int) -> str:
    """Show one question's results by district and sector, and its written answers."""
    query = ResultQuery()
    return _result_page(survey_id, key, query.option, invited=bool(query.invited))


def _result_page(survey_id: int, key: int, option: int | None, *, invited: bool, form: NeedForm | None = None) -> str:
    with reading() as read:
        survey, frame = load_survey(read, survey_id)
        question = queries.get_question(survey, key)
        results = SurveyResults(read.session, survey, invited=invited)
        tally = results.total(question)
        texts = queries.written_answers(survey, key, invited=invited)
        if tally and (option not in tally.counts or not question.options):
            option = tally.ranked[0] if question.options and tally.average is None else None
        page = offset_page("page", read.session.scalar(select(func.count()).select_from(texts.subquery())) or 0)
        plan = plan_for_needs(read.session, survey.unit) if planner_of(survey.unit) in frame.access.groups else None
        return render_template(
            "surveys/result.html",
            frame=frame,
            survey=survey,
            question=question,
            tally=tally,
            option=option,
            invited=invited,
            breakdown=results.breakdown(question),
            words=labels,
            page=page,
            texts=read.session.execute(texts.offset(page.offset).limit(page.size)).all() if tally else [],
            plan=plan,
            existing_need_uids=need_uids(read.session, plan) if plan else (),
            need_uid=written_need_uid,
            districts=queries.districts_of(survey.unit),
            form=form
            or NeedForm(
                {"name": question.label(option) if tally and option and question.kind != QuestionKind.RATING else ""}
            ),
        )


@blueprint.post(f"{SURVEY_PATH}/results/<int:key>")
@signed_in
@describe_route(_l("Add to the plan as a need"), expect.UNIT_PLANNERS)
def make_need(survey_id: int, key: int) -> Response | tuple[str, int]:
    """Add a result to the plan as a need and open it there. After a written answer, return to the other answers."""
    form = NeedForm()
    if answer := form.answer:
        invited = form.invited
        _confirm_need(transact(lambda uow: adopt_written_answer(uow, survey_id, key, answer, invited=invited)))
        page = int_cursor("page")
        back = url_for(".result", survey_id=survey_id, key=key, invited=int(invited), page=page, _anchor=answer)
        return redirect(back, code=303)
    with reading() as read:
        load_survey(read, survey_id, write=True)
    saved = form.submit(
        lambda uow: add_need(
            uow, survey_id, key, form.option, invited=form.invited, district=form.district, name=form.name
        )
    )
    if not saved:
        return _result_page(survey_id, key, form.option, invited=form.invited, form=form), form.status
    need = saved.result
    _confirm_need(need)
    place = plan_url_arguments(need.plan_key)
    return redirect(url_for("writing.part", uid=need.uid, cycle=place["cycle"], unit=place["unit"]), code=303)


def _confirm_need(need: AdoptedNeed) -> None:
    confirm_outcome(need.is_new, _("The need is in the plan, with the survey as its source."))


def _overview(read: Reading, survey_id: int, form: PeriodForm | None = None) -> str:
    survey, frame = load_survey(read, survey_id)
    counts = queries.reply_counts(read.session, [survey.id])
    if (invited := ResultQuery().invited) is None:
        invited = list(counts) == [(survey.id, True)]
    return render_template(
        "surveys/show.html",
        frame=frame,
        survey=survey,
        counts=counts,
        words=labels,
        now=read.now,
        results=SurveyResults(read.session, survey, invited=invited),
        held_batches=queries.held_batches(read.session, survey),
        form=form or PeriodForm(read, survey),
    )
