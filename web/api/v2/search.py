"""The sorting, paging and response format that all searches share."""

from __future__ import annotations

import base64
import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final, TypeVar

import orjson
from flask import Response

from saanphaen.engine import Condition, Hit, ProcessDefinition, Query, QueryResult, UnitOfWork
from saanphaen.web.api.v2.aliases import to_api_id
from saanphaen.web.api.v2.bodies import JsonBody, invalid, read_body
from saanphaen.web.api.v2.filters import SearchableField, read_filter
from saanphaen.web.api.v2.keys import KeyKind, encode_key
from saanphaen.web.api.v2.responses import json_response
from saanphaen.web.api.v2.visibility import DEFAULT_TENANT, visibility_conditions
from saanphaen.web.core.composition import composition

T = TypeVar("T")
_MAX_PAGE: Final = 10_000
_MAX_SORT_FIELDS: Final = 5


def read_query(fields: Mapping[str, SearchableField], *parameters: str) -> Query:
    """Read a search request, whose URL may have the `parameters`."""
    body = read_body("filter", "sort", "page", parameters=parameters)
    page = body.part("page", "limit", "after", "from")
    order = [name for term in body.array("sort", _MAX_SORT_FIELDS) if (name := _sort_term(term, fields))]
    cursor = page.text("after")
    offset = page.integer("from", 0)
    if cursor and offset:
        raise invalid("Send either `page.after` or `page.from`.")
    limit = page.integer("limit", 100, 1, _MAX_PAGE)
    return Query(
        list(read_filter(body, fields)), order, limit, offset, _decode_cursor(cursor, order) if cursor else None
    )


def search_response(
    uow: UnitOfWork,
    search: Callable[[Query], QueryResult[T]],
    fields: Mapping[str, SearchableField],
    describe: Callable[[Hit[T]], object],
    limits: Callable[[UnitOfWork], list[Condition]] = visibility_conditions,
) -> Response:
    """Answer a search request with the records that the account can see."""
    query = read_query(fields)
    query = replace(query, conditions=[*query.conditions, *limits(uow)])
    result = search(query)
    hits = list(result.hits)
    batch_size = composition().engine.config.page_limit
    while len(result.hits) == batch_size and len(hits) < query.limit:
        result = search(replace(query, limit=query.limit - len(hits), offset=0, after=hits[-1].position))
        hits += result.hits
    items = [(describe(hit), hit.position) for hit in hits]
    return page_response(query, items, result.total, exceeds_total=result.exceeds_total)


def page_response(
    query: Query, items: Sequence[tuple[object, Sequence[object]]], total: int, *, exceeds_total: bool = False
) -> Response:
    """Answer with one page. Each item comes with its position in the sort order."""
    page = {
        "totalItems": total,
        "hasMoreTotalItems": exceeds_total,
        "startCursor": _encode_cursor(items[0][1], query.order) if items else None,
        "endCursor": _encode_cursor(items[-1][1], query.order) if items else None,
    }
    return json_response({"items": [item for item, _ in items], "page": page})


def definition_fields(definition: ProcessDefinition) -> dict[str, object]:
    """Return the fields that identify a process version."""
    return {
        "processDefinitionId": to_api_id(definition.key),
        "processDefinitionKey": encode_key(KeyKind.DEFINITION, definition.id),
        "processDefinitionVersion": definition.version,
    }


def instance_fields(hit: Hit[Any], instance_id: str) -> dict[str, object]:
    """Return the fields that identify a record's instance."""
    return {
        "processInstanceKey": encode_key(KeyKind.INSTANCE, instance_id),
        "rootProcessInstanceKey": encode_key(KeyKind.INSTANCE, hit.root_id),
        "tenantId": hit.tenant or DEFAULT_TENANT,
    }


def _sort_term(raw_term: object, fields: Mapping[str, SearchableField]) -> str:
    term = JsonBody(raw_term, ("field", "order"), "sort[]")
    name = term.required_text("field")
    direction = (term.text("order") or "ASC").upper()
    sortable = [field_name for field_name, field in fields.items() if field.sortable]
    if name not in sortable or direction not in ("ASC", "DESC"):
        raise invalid(f"`sort` takes the order ASC or DESC, and the fields {', '.join(sortable)}.")
    if fields[name].matches is not None:
        return ""  # All records have the same value.
    return ("-" if direction == "DESC" else "") + fields[name].name


def _encode_cursor(position: Sequence[object], order: Sequence[str]) -> str:
    values = [{"time": value} if isinstance(value, dt.datetime) else value for value in position]
    return base64.b64encode(orjson.dumps([order, values])).decode()


def _decode_cursor(cursor: str, order: list[str]) -> list[object]:
    problem = invalid("`page.after` must be the `endCursor` of a search with the same `sort`.")
    try:
        sorted_by, values = orjson.loads(base64.b64decode(cursor, validate=True))
        position = [dt.datetime.fromisoformat(value["time"]) if isinstance(value, dict) else value for value in values]
    except (ValueError, TypeError, KeyError) as error:
        raise problem from error
    if sorted_by != order or not position:
        raise problem
    return position
