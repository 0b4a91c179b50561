"""Describes the server to Camunda clients, and answers the paths that are not implemented."""

from __future__ import annotations

from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from flask import Response, request

from saanphaen.web.api.common.authentication import requires
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.api.v2.blueprint import blueprint
from saanphaen.web.api.v2.bodies import invalid
from saanphaen.web.api.v2.responses import json_response

_API_VERSION: Final = "8.10.0"


@blueprint.get("/topology")
@requires()
def topology() -> Response:
    """Describe the installation as one broker with one partition. Clients use this to test their connection."""
    try:
        address = urlsplit(request.host_url)
        port = address.port or (443 if request.is_secure else 80)
    except ValueError as error:
        raise invalid("The `Host` header must be a host name with an optional port.") from error
    broker = {
        "nodeId": 0,
        "brokerId": "0",
        "host": address.hostname or "",
        "port": port,
        "version": _API_VERSION,
        "partitions": [{"partitionId": 1, "role": "leader", "health": "healthy", "state": "active"}],
    }
    return json_response(
        {
            "brokers": [broker],
            "clusterId": None,
            "clusterSize": 1,
            "partitionsCount": 1,
            "replicationFactor": 1,
            "gatewayVersion": _API_VERSION,
            "lastCompletedChangeId": "0",
        }
    )


@blueprint.route("/<path:_path>", methods=["GET", "POST", "PUT", "PATCH", "DELETE"])
@requires()
def not_implemented(_path: str) -> Response:
    """Refuse an operation outside the supported subset."""
    detail = "Saanphaen does not implement this method and path. The manual lists the operations of /v2."
    raise ApiProblem(HTTPStatus.NOT_IMPLEMENTED, "not_implemented", detail)
