"""Declares an operation once, for routing, permission, validation and OpenAPI."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

import marshmallow
from flask import Request, Response, request
from flask_smorest import Blueprint
from typing_extensions import override
from webargs.flaskparser import FlaskParser

from saanphaen.web.api.common.authentication import requires
from saanphaen.web.api.common.limits import json_body
from saanphaen.web.api.v1.fields import Schema

View = TypeVar("View", bound=Callable[..., object])


class _Parser(FlaskParser):
    @override
    def load_json(self, req: Request, schema: marshmallow.Schema) -> Any:
        return json_body()

    @override
    def load_querystring(self, req: Request, schema: marshmallow.Schema) -> Any:
        if repeated := [name for name, values in req.args.lists() if len(values) > 1]:
            raise marshmallow.ValidationError({name: ["Send it only once."] for name in repeated})
        return req.args.to_dict()


blueprint = Blueprint("v1", __name__, url_prefix="/api/v1", template_folder="../../templates")
blueprint.ARGUMENTS_PARSER = _Parser()


def operation(
    route: str,
    result: type[marshmallow.Schema],
    *,
    query: type[Schema] = Schema,
    body: type[Schema] | None = None,
    scope: str = "plans",
    status: int = 200,
    **documented: object,
) -> Callable[[View], View]:
    """Register a view for a route such as `GET /plans`. It receives the query, then any body, then the path's ids."""
    method, path = route.split()

    def register(view: View) -> View:
        responses: dict[int | str, object] = {"default": "Problem"}
        if method == "GET":
            responses[304] = {"description": "The ETag in If-None-Match is current."}
        wrapped = blueprint.response(status, result)(view)
        if body:
            wrapped = blueprint.arguments(body, error_status_code=400)(wrapped)
        wrapped = blueprint.arguments(query, location="query", unknown="raise", error_status_code=400)(wrapped)
        described = {"operationId": view.__name__, "responses": responses, "x-scope": scope, **documented}
        wrapped = requires(scope)(blueprint.doc(**described)(wrapped))
        blueprint.route(path, methods=[method], tags=[view.__module__.rpartition(".")[2]])(wrapped)
        return view

    return register


def _apply_etag(response: Response) -> Response:
    if request.method in {"GET", "HEAD"} and response.status_code == 200:  # noqa: PLR2004
        response.add_etag()
        if request.if_none_match.contains_weak(response.get_etag()[0] or ""):
            response.status_code = 304
    return response


blueprint.after_request(_apply_etag)
