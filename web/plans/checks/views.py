"""The page on which writers see a working copy's findings, dismiss them and review possible duplicates.

A finding is a problem that an automatic check found in the working copy, the plan's editable content. The page lists
the causes of the findings, each with the page that fixes it. A `Likeness` is the verdict on two similar projects.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Choice
from saanphaen.web.core.text.finding_kinds import FindingGroup
from saanphaen.web.core.text.formatting import number
from saanphaen.web.core.text.plan_content import LIKENESSES
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.checks.display import FindingView, kinds_among, working_copy_findings
from saanphaen.web.plans.checks.unreleased_data import NEEDS_RELEASE
from saanphaen.web.plans.editions.object_descriptions import describe_object
from saanphaen.web.plans.plan_page.reason_form import ReasonForm
from saanphaen.web.plans.plan_page.shown_version import shows_edition
from saanphaen.web.plans.working_copy import content_edit_url, load_workspace, plan_to_write, plan_url_arguments
from saanphaen.workflows.plans.content.checks import finding_responses
from saanphaen.workflows.plans.content.checks.causes import by_seriousness
from saanphaen.workflows.plans.content.checks.findings import PLAN_LEVEL_GAPS, Gap
from saanphaen.workflows.plans.content.checks.fixes.table import FixTableBuilder
from saanphaen.workflows.plans.content.commands import version_digest
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.unmatched_names import typed_names_in_plan_order
from saanphaen.workflows.plans.content.objects.values import Likeness


class FindingQuery(Query):
    """The findings to list, or the object to go to."""

    about = Code()
    kind = Code()
    page = Parameter(str)
    target = Code(name="to")


class FindingAction(Action):
    """The finding that is answered or reopened."""

    key = Code(name="finding")
    is_duplicate = Button(name="likeness")
    reopen = Button()
    seen = Parameter(str)


class AnswerForm(ReasonForm):
    """The reason for dismissing a finding, or the verdict on two similar projects."""

    likeness = Choice[str](
        _l("These projects are"), {str(code): label for code, label in LIKENESSES.items()}, required=False, one_of=True
    )

    def __init__(self, key: str, *, is_duplicate: bool, likely: str | None = None) -> None:
        super().__init__(_("It is frozen with the edition under your name; all reviewers can read it."), instance=key)
        if is_duplicate:
            self.initial["likeness"] = str(likely or next(iter(LIKENESSES)))
        self.change("reason", one_of=not is_duplicate)

    @property
    def verdict(self) -> Likeness | None:
        """The verdict of a valid form, if it has one."""
        return Likeness(self.likeness) if self.likeness else None

    @override
    def check(self, read: Reading, /) -> None:
        self.is_needed = self.verdict is None
        super().check(read)


@dataclass(frozen=True, slots=True)
class Cause:
    """A group of findings, with the label and URL of its fix."""

    group: FindingGroup[FindingView]
    label: str
    url: str


def causes_with_fixes(session: Session, content: Content, findings: Sequence[FindingView]) -> list[Cause]:
    """Return the causes, starting with the ones that block submission."""
    tables = FixTableBuilder(session, content)
    names = Counter(name.field for name in typed_names_in_plan_order(content))
    groups = kinds_among(sorted(findings, key=lambda view: (not view.blocks, by_seriousness(view.finding))))
    return [Cause(group, *_fix_of(group, tables, names)) for group in groups]


def _fix_of(group: FindingGroup[FindingView], tables: FixTableBuilder, names: Mapping[str, int]) -> tuple[str, str]:
    """Return the label and URL of the page that fixes a group of findings."""
    first = group.first
    url_values = plan_url_arguments(group.lines[0].content.frame.plan)
    if first.code in {Gap.UNMATCHED, Gap.PROJECT_WITHOUT_INDICATOR} and names[first.field]:
        label = _("Match names (%(count)s)", count=number(names[first.field]))
        return label, url_for("findings.names", **url_values, field=first.field)
    if first.code is Gap.EMPTY_CHAPTER:
        return _("Import text from Word"), url_for("projects.text_form", **url_values)
    if first.code in {*PLAN_LEVEL_GAPS, *NEEDS_RELEASE, Gap.LESSONS_UNANSWERED}:
        label = _("Release the data together") if first.code in NEEDS_RELEASE else _("Add what is missing")
        return label, group.lines[0].url
    if first.field == "alignments":
        return _("Choose the links"), url_for("findings.above", **url_values)
    if any(tables.cells(view.finding) for view in group.lines):
        return _("Fix in one table"), url_for("findings.fix_form", **url_values, cause=first.cause)
    return _("Review each"), url_for("findings.index", **url_values, kind=first.cause)


@blueprint.get("/plans/<cycle>/<unit>/findings")
@signed_in
@describe_route(_l("The findings of a working copy"), expect.PLAN_STAFF)
@shows_edition
def index(cycle: str, unit: str) -> str | Response:
    """List the findings. With `to`, redirect to that object, for pages that know only its uid."""
    if uid := FindingQuery().target:
        with reading() as read:
            return redirect(content_edit_url(load_workspace(read, cycle, unit, about=uid).content, uid))
    return _page(cycle, unit)


@blueprint.post("/plans/<cycle>/<unit>/findings")
@signed_in
@describe_route(_l("Dismiss a finding or review possible duplicates"), expect.DRAFT_EDITORS.checked)
def answer(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Dismiss a finding, record whether two projects are duplicates, or undo either."""
    with reading() as read:
        plan = plan_to_write(read, cycle, unit).plan_key
    action = FindingAction()
    key = action.key
    if action.reopen:
        is_reopened = transact(lambda uow: finding_responses.reopen_finding(uow, plan, key, seen_version=action.seen))
        confirm_outcome(is_reopened, _("The finding is open again."))
    else:
        form = AnswerForm(key, is_duplicate=action.is_duplicate)
        saved = form.submit(
            lambda uow: finding_responses.answer_finding(uow, plan, key, reason=form.reason, likeness=form.verdict)
        )
        if saved is None:
            return _page(cycle, unit, form), form.status
        if form.verdict is Likeness.SAME:
            message = _(
                "Saved under your name. Both projects are still in the plan, and the budget counts twice until you "
                "press “Remove this project” under one of them."
            )
        else:
            message = _("Saved under your name. The edition's reviewers can read it.")
        confirm_outcome(saved.result, message)
    query = FindingQuery()
    url = url_for(
        "findings.index", cycle=cycle, unit=unit, about=query.about or None, kind=query.kind or None, page=query.page
    )
    return redirect(url, code=303)


def _page(cycle: str, unit: str, refused_form: AnswerForm | None = None) -> str:
    rejected_key = refused_form.instance if refused_form else ""
    about = FindingQuery().about
    kind = FindingQuery().kind
    with reading() as read:
        workspace = load_workspace(read, cycle, unit)
        findings = working_copy_findings(read, workspace.content)
        if not (about or kind):  # Show the finding whose answer was rejected, instead of the list of causes.
            about = next((view.finding.uid for view in findings if view.finding.key == rejected_key), "")
        unresolved = [view for view in findings if view.finding.is_open or view.blocks]
        answered = [view for view in findings if view.finding.answer is not None]
        if kind == "answered":
            candidates = answered
        elif about:
            candidates = findings
        else:
            candidates = unresolved
        chosen = [
            view
            for view in candidates
            if about in {"", view.finding.uid} and kind in {"", "answered", view.finding.code, view.finding.cause}
        ]
        pagination = offset_page("page", len(chosen))
        page_findings = pagination.slice(chosen) if kind or about else []
        return render_template(
            "findings/index.html",
            space=workspace,
            lines=page_findings,
            pagination=pagination,
            causes=[] if kind or about else causes_with_fixes(read.session, workspace.content, unresolved),
            open_cause_count=len({view.finding.cause for view in unresolved}),
            blocks=len({view.finding.cause for view in unresolved if view.blocks}),
            answered_count=len(answered),
            kind=kind,
            about=about,
            version_of=version_digest,
            describe_project=lambda uid: describe_object(workspace.content, workspace.content.items[uid]),
            refused=rejected_key,
            is_listed=any(view.finding.key == rejected_key for view in page_findings),
            refused_form=refused_form,
            answer_form=AnswerForm,
        )
