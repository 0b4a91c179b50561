"""The pages under /data/subscriptions.

A subscription regularly downloads a dataset from a CKAN open-data portal for the statistics catalogue of a `unit` (a
province or cluster). Changed tables are previewed and imported in the shared import flow.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import (
    Reading,
    composition,
    current_access,
    current_or_new_reading,
    reading,
    transact,
)
from saanphaen.web.core.forms.confirmations import confirm_count, confirm_edit
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.pagination import PAGE_SIZE, Page, int_cursor, offset_page, page_number
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import background, requires_role, signed_in
from saanphaen.web.data.catalogues import CatalogueChoice, current_catalogue
from saanphaen.web.data.imports.importer import MAX_FILES
from saanphaen.web.data.subscriptions import labels
from saanphaen.web.data.subscriptions.forms import DatasetSearch, PickerQuery, ScheduleForm, SubscriptionAction
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.data.subscriptions import queries
from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed
from saanphaen.workflows.data.subscriptions.models import Subscription
from saanphaen.workflows.data.subscriptions.urls import parse_address

_SEARCH_SECONDS: Final = 20.0


blueprint = Blueprint("data_subscriptions", __name__, url_prefix="/data/subscriptions")
set_access_heading(blueprint, "data")
_PLANNING_ROLES = ("province_strategy", "cluster_office")


@blueprint.get("")
@requires_role(*_PLANNING_ROLES)
@describe_route(_l("Subscriptions"), expect.PLANNING_OFFICES)
def index() -> str:
    """List the subscriptions, with the form that finds more datasets."""
    return _list_page("data/subscriptions/index.html")


@blueprint.get("/progress")
@requires_role(*_PLANNING_ROLES)
@background
@describe_route(_l("The progress of checking subscriptions"), expect.PLANNING_OFFICES)
def progress() -> str:
    """Update the list, or the tables of one `subscription`, during a refresh."""
    if subscription_id := int_cursor("subscription"):
        return _subscription_page("data/subscriptions/_tables.html", subscription_id)
    return _list_page("data/subscriptions/_list.html")


@blueprint.post("")
@requires_role(*_PLANNING_ROLES)
@describe_route(_l("Subscribe to datasets"), expect.PLANNING_OFFICES.checked)
def add() -> Response | tuple[str, int]:
    """Show the datasets at an address, or subscribe to the selected ones."""
    from saanphaen.workflows.data.subscriptions import commands

    with reading() as read:
        unit = _managed_catalogue(read)
    search = DatasetSearch()
    if not search.validate():
        return _list_page("data/subscriptions/index.html", search), search.status
    titles = search.titles
    selected = {key: titles.get(key, "") for key in search.datasets}
    try:
        if not search.subscribe:
            return _render_dataset_picker(unit, search, selected), 200
        if not selected:
            return _render_dataset_picker(unit, search, selected, errors=[_("Select at least one dataset.")]), 422
        added = transact(lambda uow: commands.subscribe(uow, unit, search.address, selected))
    except CatalogueFailed as error:
        message = labels.failure_text(error.failure, error.detail)
        if search.words is not None:
            return render_template(
                "data/subscriptions/pick.html", unit=unit, sent=search, selected=selected, errors=[message]
            ), 422
        search.add_error("address", message)
        return _list_page("data/subscriptions/index.html", search), search.status
    confirm_count(len(added), len(selected), _("Subscribed. Nothing is imported until you have reviewed it."))
    return redirect(url_for(".index", unit=unit), code=303)


@blueprint.get("/<int:subscription_id>")
@signed_in
@describe_route(_l("One subscription"), expect.PRIVATE_TO_PLANNERS)
def show(subscription_id: int) -> str:
    """Show a subscription with its tables and its schedule."""
    return _subscription_page("data/subscriptions/show.html", subscription_id)


@blueprint.post("/<int:subscription_id>")
@signed_in
@describe_route(_l("Check, change or end a subscription"), expect.PRIVATE_TO_PLANNERS)
def change(subscription_id: int) -> Response | tuple[str, int]:
    """Unsubscribe, save the schedule or decide on a table. Without any of these, check for changes now."""
    from saanphaen.workflows.data.subscriptions import commands

    action = SubscriptionAction()
    if action.unsubscribe:
        unit = transact(lambda uow: commands.unsubscribe(uow, subscription_id))
        flash(_("Unsubscribed. The imported values are kept."), "done")
        return redirect(url_for(".index", unit=unit), code=303)
    if action.saves_schedule:
        return _save_schedule(subscription_id)
    if (declined_id := action.decline) is not None:
        transact(lambda uow: commands.decline(uow, subscription_id, declined_id))
    elif (ignored_id := action.ignore) is not None:
        transact(lambda uow: commands.ignore_table(uow, subscription_id, ignored_id))
    elif (offered_id := action.again) is not None:
        transact(lambda uow: commands.offer_again(uow, subscription_id, offered_id))
    else:
        transact(lambda uow: commands.refresh_now(uow, subscription_id))
    return redirect(url_for(".show", subscription_id=subscription_id), code=303)


@blueprint.app_template_global()
def waiting_subscriptions(unit: str) -> int:
    """Count the subscriptions with changes to review, for the notice on the catalogue."""
    with current_or_new_reading() as read:
        return queries.count_subscriptions(read.session, unit, waiting=True)


@blueprint.app_template_global()
def subscription_of_import(import_id: int) -> dict[str, object] | None:
    """Return the id and title of the subscription behind a preview."""
    with current_or_new_reading() as read:
        subscription = queries.subscription_of_preview(read.session, import_id)
        return {"id": subscription.id, "title": subscription.title} if subscription else None


def _save_schedule(subscription_id: int) -> Response | tuple[str, int]:
    from saanphaen.workflows.data.subscriptions import commands

    with reading() as read:
        subscription = queries.managed_subscription(read.session, subscription_id, current_access(DataAccess))
        form = ScheduleForm(read, subscription)
    if saved := form.submit(lambda uow: commands.configure(uow, subscription_id, **form.values)):
        confirm_edit(saved.result, _("Saved."))
        return redirect(url_for(".show", subscription_id=subscription_id), code=303)
    return _subscription_page("data/subscriptions/show.html", subscription_id, form), form.status


def _managed_catalogue(read: Reading) -> str:
    """Return the catalogue that the parameter `unit` names, or else the one that the user manages."""
    access = current_access(DataAccess)
    unit = current_catalogue(read)
    if not CatalogueChoice().unit:
        unit = next(filter(access.may_manage, access.catalogues), unit)
    access.require_manage(unit)
    return unit


def _render_dataset_picker(unit: str, sent: DatasetSearch, selected: dict[str, str], errors: Sequence[str] = ()) -> str:
    """Query the CKAN site in the form, and render the datasets to choose from."""
    from saanphaen.web.data.subscriptions.transport import CheckedTransport
    from saanphaen.workflows.data.subscriptions.ckan import Ckan
    from saanphaen.workflows.data.subscriptions.datasets import json_text

    address = parse_address(sent.address)
    ckan = Ckan(address.site, CheckedTransport(composition().settings.ckan_hosts), seconds=_SEARCH_SECONDS)
    search = json_text(address.search_text if sent.words is None else sent.words)
    number = page_number(values={"page": sent.page})
    if address.dataset:
        datasets = [ckan.dataset(address.dataset)]
        total = 1
    else:
        datasets, total = ckan.search(search, address.filter, start=(number - 1) * PAGE_SIZE, rows=PAGE_SIZE)
    # Store this response to a POST, so that the browser can be redirected to it.
    keep_page()
    with reading() as read:
        return render_template(
            "data/subscriptions/pick.html",
            unit=unit,
            is_single=bool(address.dataset),
            search=search,
            sent=sent,
            query=PickerQuery(),
            datasets=datasets,
            page=Page("page", number, total),
            selected=selected,
            subscribed=queries.subscribed_datasets(
                read.session, unit, address.site, [dataset.id for dataset in datasets]
            ),
            errors=errors,
        )


def _list_page(template: str, form: DatasetSearch | None = None) -> str:
    with reading() as read:
        unit = _managed_catalogue(read)
        page = offset_page("page", queries.count_subscriptions(read.session, unit))
        rows = queries.list_subscriptions(read.session, unit, offset=page.offset, limit=page.size)
        return render_template(
            template,
            unit=unit,
            page=page,
            subscriptions=rows,
            form=form or DatasetSearch(),
            **_status_context(read, rows),
        )


def _subscription_page(template: str, subscription_id: int, form: ScheduleForm | None = None) -> str:
    with reading() as read:
        subscription = queries.managed_subscription(read.session, subscription_id, current_access(DataAccess))
        form = form or ScheduleForm(read, subscription)
        return render_template(template, subscription=subscription, form=form, **_status_context(read, [subscription]))


def _status_context(read: Reading, subscriptions: Sequence[Subscription]) -> dict[str, Any]:
    """Return the template context with the subscriptions' tables, running jobs and waiting previews."""
    from saanphaen.workflows.data.subscriptions.job import SubscriptionRefresher

    ids = [subscription.id for subscription in subscriptions]
    jobs = SubscriptionRefresher.running(read.session, *ids)
    tables = queries.table_statuses(read.session, *ids)
    previews = [
        status.stored_import.id
        for statuses in tables.values()
        for status in statuses
        if status.stored_import and status.stored_import.is_preview
    ]
    return {"tables": tables, "jobs": jobs, "previews": previews[:MAX_FILES], "words": labels}
