"""The page on which a plan's writers confirm who pays for each funding source."""

from __future__ import annotations

from collections.abc import Mapping

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import current_or_new_reading, directory, reading, transact
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.inputs import Action, ByKey
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.funders import funder_label
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.plans.working_copy import load_workspace, plan_to_write
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.editing.funder_choices import FunderChanged, confirm_funders
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.funder_answers import funding_sources, unconfirmed_sources
from saanphaen.workflows.plans.editions.lifecycle import get_document, latest_edition_status
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import FINAL_STATES

blueprint.add_app_template_global(funder_label)


class FunderChoices(Action):
    """The funder that was chosen for each source, and the confirmed one that the page showed, by the source's key."""

    sent = ByKey("funder-")
    shown = ByKey("shown-")

    @property
    def chosen(self) -> dict[str, Funder]:
        """The choices that name a funder."""
        return {key: Funder(value) for key, value in self.sent.items() if value in set(Funder)}


@blueprint.app_template_global()
def count_sources_to_confirm(cycle: str, unit: str) -> int:
    """Return how many funding sources of a plan's draft wait for this user's answer."""
    with current_or_new_reading() as read:
        document = get_document(read.session, plan_key(cycle, unit))
        if document.is_intake or document.state in FINAL_STATES or not may_draft(current_user, document):
            return 0
        _number, is_draft = latest_edition_status(read.session, document)
        return len(unconfirmed_sources(read.session, get_working_content(read.session, document))) if is_draft else 0


@blueprint.get("/plans/<cycle>/<unit>/funders")
@signed_in
@describe_route(_l("Confirm the funders"), expect.PLAN_STAFF)
def funders(cycle: str, unit: str) -> str:
    """List each funding source that needs an answer once, with its sum."""
    return _render(cycle, unit, {}, {})


@blueprint.post("/plans/<cycle>/<unit>/funders")
@signed_in
@describe_route(_l("Confirm the funders"), expect.DRAFT_EDITORS)
def save_funders(cycle: str, unit: str) -> Response | tuple[str, int]:
    """Confirm the chosen funders. A source without a choice stays on the list."""
    with reading() as read:
        key = plan_to_write(read, cycle, unit).plan_key
    choices = FunderChoices()
    chosen = choices.chosen
    changed = {source: funder for source, funder in chosen.items() if funder != choices.shown.get(source)}
    if invalid := [source for source, value in choices.sent.items() if value and source not in chosen]:
        return _render(cycle, unit, changed, dict.fromkeys(invalid, _("Choose who pays."))), 422
    try:
        count = transact(lambda uow: confirm_funders(uow, key, chosen, choices.shown))
    except FunderChanged as error:
        return _render(cycle, unit, changed, {str(error.facts["field"]): str(user_message(error))}), 409
    if count:
        flash(_("Funding sources confirmed: %(count)s", count=count), "done")
    else:
        flash(_("Nothing has been changed."), "due")
    return redirect(url_for("findings.funders", cycle=cycle, unit=unit), code=303)


def _render(cycle: str, unit: str, chosen: Mapping[str, Funder], errors: Mapping[str, str]) -> str:
    with reading() as read:
        space = load_workspace(read, cycle, unit)
        sources = funding_sources(read.session, space.content)
        pagination = offset_page("page", len(sources))
        # A refused form shows every source, because a colleague's answer changes their order.
        shown = sources if errors else pagination.slice(sources)
        return render_template(
            "findings/funders.html",
            space=space,
            sources=shown,
            open_count=sum(source.answer is None for source in sources),
            pagination=pagination,
            chosen=chosen,
            errors=errors,
            summary=[FormError(f"funder-{source}", message) for source, message in errors.items()],
            names=directory().names_then(read.session, {source.answer.actor for source in shown if source.answer}),
        )
