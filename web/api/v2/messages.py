"""Camunda-compatible endpoints that publish and correlate messages, and broadcast signals.

A tenant is an organisational unit, such as a province.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from http import HTTPStatus
from typing import Final

from flask import Response

from saanphaen.engine import DatabaseUnavailable, Message, NotFound, UnitOfWork
from saanphaen.web.api.common.authentication import requires, transact_as_caller
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import MAX_MILLISECONDS, MAX_NAME, JsonBody, read_body
from saanphaen.web.api.v2.keys import KeyKind, encode_key, random_key
from saanphaen.web.api.v2.responses import json_response
from saanphaen.web.api.v2.visibility import checked_tenant
from saanphaen.web.core.composition import reading

_FIELDS: Final = ("name", "correlationKey", "variables", "tenantId")


@blueprint.post("/messages/publication")
@requires("messages")
def publish_message() -> Response:
    """Deliver a message to one receiver, or buffer it for `timeToLive`."""
    body = read_body(*_FIELDS, "timeToLive", "messageId")
    message, tenant = transact_as_caller(partial(_publish, body, body.prepared_variables()))
    return json_response({"messageKey": encode_key(KeyKind.MESSAGE, message.id), "tenantId": tenant})


@blueprint.post("/messages/correlation")
@requires("messages")
def correlate_message() -> Response:
    """Deliver a message now, and return the instance that received it or was started by it."""
    body = read_body(*_FIELDS)
    message, tenant = transact_as_caller(partial(_correlate, body, body.prepared_variables()))
    receiver = message.instance_id
    if receiver is None:
        # The instance starts after the commit. Status 503 would make the client send the message again.
        with suppress(DatabaseUnavailable), reading() as read:
            receiver = read.queries.receiver_of(message.id)
    if receiver is None:
        detail = "The message was accepted, but has not started an instance. Search the instances before resending it."
        raise ApiProblem(HTTPStatus.CONFLICT, "instance_not_started", detail)
    keys = {
        "messageKey": encode_key(KeyKind.MESSAGE, message.id),
        "processInstanceKey": encode_key(KeyKind.INSTANCE, receiver),
    }
    return json_response({**keys, "tenantId": tenant})


@blueprint.post("/signals/broadcast")
@requires("messages")
def broadcast_signal() -> Response:
    """Send a signal to all its receivers in one unit."""
    body = read_body("signalName", "variables", "tenantId")
    variables = body.prepared_variables()

    def broadcast(uow: UnitOfWork) -> str:
        tenant = checked_tenant(uow, body.text("tenantId"))
        uow.messages.broadcast(body.required_text("signalName"), variables, tenant=tenant)
        return tenant

    return json_response({"tenantId": transact_as_caller(broadcast), "signalKey": random_key(KeyKind.SIGNAL)})


def _publish(body: JsonBody, variables: Mapping[str, object], uow: UnitOfWork) -> tuple[Message, str]:
    tenant = checked_tenant(uow, body.text("tenantId"))
    message = uow.messages.correlate(
        body.required_text("name"),
        body.text("correlationKey", MAX_NAME) or "",
        variables,
        time_to_live=dt.timedelta(milliseconds=body.integer("timeToLive", 0, 0, MAX_MILLISECONDS)),
        message_id=body.text("messageId", MAX_NAME) or None,
        tenant=tenant,
    )
    return message, tenant


def _correlate(body: JsonBody, variables: Mapping[str, object], uow: UnitOfWork) -> tuple[Message, str]:
    message, tenant = _publish(body, variables, uow)
    if message.state != "delivered":
        raise NotFound(
            f"Nothing in unit {tenant} waits for this message. "
            "To reach another unit, send its `tenantId`. To buffer the message, publish it with a `timeToLive`."
        )
    return message, tenant
