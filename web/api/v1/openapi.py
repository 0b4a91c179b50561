"""Registers the operations, and serves their OpenAPI description as JSON and as a page."""

from __future__ import annotations

from typing import Final

from flask import Flask, Response, jsonify, make_response, render_template, request
from flask_smorest import Api
from marshmallow.fields import Integer
from typing_extensions import override
from werkzeug.routing import BaseConverter

from saanphaen.web.api.common.authentication import public
from saanphaen.web.api.v1 import budget, data, deadlines, editions, plans, submissions  # noqa: F401 (they add their routes)
from saanphaen.web.api.v1.fields import ID, Json, Schema, field, text
from saanphaen.web.api.v1.routing import blueprint
from saanphaen.web.core.http.assets import manifest

_POLICY: Final = "default-src 'none'; style-src 'self'; font-src 'self'; img-src 'self' data:; frame-ancestors 'none'"
_ABOUT: Final = (
    "Reads planning data, and accepts values and progress as drafts that a planner confirms. "
    "Send a service account's token as `Authorization: Bearer TOKEN`. "
    "Ids and decimal numbers are strings, and money is whole satang (100 to the baht). "
    "Years are in the Common Era, except in fields that end in `Be`. "
    "To get the next page of a list, repeat the request with its `next` as `after`."
)


class Problem(Schema):
    """An error, as defined by RFC 9457."""

    type = text()
    title = text()
    status = field(Integer)
    detail = text("What to correct.")
    instance = text()
    code = text("A stable code for programs.")


class _IdConverter(BaseConverter):
    regex = ID

    @override
    def to_python(self, value: str) -> int:
        return int(value)


class _Api(Api):  # type: ignore[misc]
    DEFAULT_ERROR_RESPONSE_NAME = None
    ERROR_SCHEMA = Problem


def register(app: Flask) -> Json:
    """Add /api/v1 to an application, and return its description."""
    app.url_map.converters["id"] = _IdConverter
    about = {"title": "Saanphaen planning API", "version": "1", "openapi_version": "3.1.0"}
    api = _Api(app, spec_kwargs={**about, "info": {"description": _ABOUT}, "security": [{"token": []}]})
    api.spec.components.security_scheme("token", {"type": "http", "scheme": "bearer"})
    content = {"application/problem+json": {"schema": Problem}}
    api.spec.components.response("Problem", {"description": "The request was refused.", "content": content})
    api.register_converter(_IdConverter, lambda _converter: {"type": "string", "pattern": f"^{ID}$"})
    api.register_blueprint(blueprint)
    spec: Json = {name: part for name, part in api.spec.to_dict().items() if name != "tags"}
    components = spec["components"]
    components["responses"]["BAD_REQUEST"] = components["responses"]["Problem"]
    del components["schemas"]["PaginationMetadata"]  # of the library's own paging, which no operation uses
    for name, schema in components["schemas"].items():
        if not name.startswith("New"):  # later releases may add fields to responses
            schema.pop("additionalProperties", None)

    @app.get("/api/v1/openapi.json")
    @public
    def openapi() -> Response:
        return jsonify(spec | {"servers": [{"url": request.script_root}]} if request.script_root else spec)

    @app.get("/api/v1/docs")
    @public
    def docs() -> Response:
        operations = [
            {**operation, "route": f"{method.upper()} {path}"}
            for path, methods in spec["paths"].items()
            for method, operation in methods.items()
            if method != "parameters"
        ]
        page = render_template("api/reference.html", spec=spec, operations=operations, styles=manifest()["app.css"])
        return make_response(page, {"Content-Security-Policy": _POLICY})

    return spec
