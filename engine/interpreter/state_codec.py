"""Saves and loads an instance's tokens, scopes and queues in a versioned format.

The state has a head part, and one part for each repetition (body) of a parallel multi-instance activity. A part has its
format version (`v`), last token number (`n`) and scopes (`s`). The head adds the variables (`d`) and an uncaught error
(`e`). A body's part adds its token (`b`), or has only the output (`o`) once the body has finished.

A token's row is `[ID, element, state, parent ID or "", fields]`, where `fields` holds only what is set. Besides
`_TOKEN_FIELDS`, these are local variables (`l`), a timer's cycle (`c`) and zone (`g`), and the progress of a repeated
activity (`m`). Variables are encoded by `engine.codec`, which preserves their types. The head (`x`) and a
token's local variables (`lx`) also note the values that an error has produced.

The head lists the parked tokens (`p`). After an unfinished step it also lists the queues of moving and working tokens
(`m`, `w`), the parts with joins or conditional events to check (`j`), and the changed variables that conditional events
have not yet seen (`c`).
"""

from __future__ import annotations

import datetime as dt
from typing import Any, Final

import orjson

from saanphaen.engine.errors import StateUnreadable
from saanphaen.engine.interpreter.contract import ProcessState, WaitKind
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.process_variables import ProcessVariables
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import AT_A_JOIN, ITEMS_PER_PART, Token
from saanphaen.engine.interpreter.state_parts import StateParts
from saanphaen.engine.interpreter.timers import Cycle

FORMAT: Final = 1
FORMAT_WITH_VARIABLES_APART: Final = 2
"""The format of a head that lists variables stored in their own parts (`a`). Older versions must reject it."""

FORMAT_WITH_RECORDS_APART: Final = 3
"""The format of a part in which a scope refers to archived compensation records."""

FORMAT_WITH_CHOICES: Final = 4
"""The format of a part with ad-hoc choice scopes, a timer with an end date, or compensation placeholders."""

HEAD: Final = ""

TokenRow = list[Any]
# The token attributes that are stored unchanged if they are set, by their key in the row. `Token` explains each.
_TOKEN_FIELDS: Final = {
    "r": "results",
    "x": "failed",
    "b": "brought",
    "f": "flow",
    "t": "taken_in",
    "z": "closing",
    "sb": "started_by",
    "u": "queued",
    "y": "asks",
    "w": "wait",
    "s": "name",
    "h": "held",
    "n": "firing",
    "i": "index",
    "e": "entered",
    "d": "driver",
    "q": "pending",
    "k": "records",
    "o": "has_place",
}


def write_parts(instance: Instance) -> None:
    """Write the head and every part that is loaded; unchanged ones are left as they are."""
    scopes: dict[str, list[Any]] = {part: [] for part in instance.counters}
    newest_format_parts = {token.part for token in instance.index.values() if _needs_newest_format(token)}
    for workflow in instance.workflows():
        host = "" if workflow.host is None else workflow.host.id
        rows = _encode_tokens(workflow.root_tokens(), workflow.part)
        scopes[workflow.part].append([host, rows, *workflow.records.store()])
    for part, counter in instance.counters.items():
        if part != HEAD:
            body = _encode_token(instance.index[part])
            version = FORMAT_WITH_CHOICES if part in newest_format_parts else _required_format(scopes[part])
            instance.parts.write(part, {"v": version, "n": counter, "b": body, "s": scopes[part]})
    for token in list(instance.index.values()):
        if token.many is not None:
            _write_outputs_and_items(instance, token)
    inline_values, large_names = instance.data.store()
    head: dict[str, Any] = {
        "v": _required_format(scopes[HEAD]),
        "n": instance.counters[HEAD],
        "d": inline_values,
        "s": scopes[HEAD],
    }
    if large_names:
        head |= {"v": max(head["v"], FORMAT_WITH_VARIABLES_APART), "a": large_names}
    if HEAD in newest_format_parts:
        head["v"] = FORMAT_WITH_CHOICES
    head |= _encode_pending_work(instance)
    if instance.scope.failed:
        head["x"] = instance.scope.failed
    if instance.error is not None:
        head["e"] = instance.error
    instance.parts.write(HEAD, head)


def has_other_parts(stored_head: bytes) -> bool:
    """Return whether a state may consist of more than this head."""
    head = orjson.loads(stored_head)
    token_fields = (row[-1] for scope in head["s"] for row in scope[1] if isinstance(row[-1], dict))
    return bool(head["v"] != FORMAT) or any("m" in fields for fields in token_fields)


def load_head(instance: Instance) -> None:
    """Fill an empty instance from its head."""
    head = _require_known_format(instance.parts.value(HEAD))
    instance.data.load(head["d"], head.get("a", ()))
    instance.counters[HEAD] = head["n"]
    instance.error = head.get("e")
    instance.scope.failed = head.get("x", {})
    _load_scopes(instance, head["s"])
    for name, queue in (("m", instance.moving), ("w", instance.work)):
        for token_id in head.get(name, ()):
            token = instance.find(token_id)
            if token is not None:
                queue.append(token)
                if queue is instance.work:
                    token.task_spec.register_pending_end(token)
    for part in head.get("j", ()):
        instance.find(part)  # loads the part
    instance.parked.update(dict.fromkeys(head.get("p", ())))
    instance.changed = set(head.get("c", ()))
    instance.needs_condition_check = "c" in head


def read_process_variables(state: ProcessState) -> dict[str, Any]:
    """Return the process variables of a stored state."""
    parts = StateParts(state)
    head = _require_known_format(parts.value(HEAD))
    variables = ProcessVariables(parts)
    variables.load(head["d"], head.get("a", ()))
    return variables.everything()


def load_body(instance: Instance, wrapper: Token, index: int) -> None:
    """Load a body from its part, or its output when it is finished."""
    name = wrapper.task_spec.part_of(wrapper, index)
    part = _require_known_format(instance.parts.value(name))
    assert wrapper.many is not None
    if "b" not in part:
        wrapper.many.outputs[index] = part.get("o")
        return
    instance.counters[name] = part["n"]
    _load_row(instance, wrapper.workflow, part["b"], name)
    _load_scopes(instance, part["s"])


def _needs_newest_format(token: Token) -> bool:
    """Return whether a token uses a feature that earlier versions cannot read."""
    return token.task_spec.holds_choice or (token.cycle is not None and token.cycle.until is not None)


def _required_format(scopes: list[Any]) -> int:
    # The length of a scope's entry shows which features it uses. Its fields are the host, the rows, the recent records,
    # the number of archived parts and the placeholder flag.
    return {4: FORMAT_WITH_RECORDS_APART, 5: FORMAT_WITH_CHOICES}.get(max(map(len, scopes), default=0), FORMAT)


def _encode_pending_work(instance: Instance) -> dict[str, list[str]]:
    """Return the head fields for the work that the next step must resume."""
    fields = {
        "m": [token.id for token in (*instance.endings.held, *instance.moving) if token.alive],
        "w": [token.id for token in instance.work if token.alive],
        "j": _parts_to_recheck(instance),
        "p": list(instance.parked),
    }
    pending = {name: ids for name, ids in fields.items() if ids}
    return pending | {"c": sorted(instance.changed)} if instance.needs_condition_check else pending


def _parts_to_recheck(instance: Instance) -> list[str]:
    """Return the parts whose joins or conditional events must be checked after an unfinished step."""
    if not instance.unfinished:
        return []
    part_names = {workflow.part for workflow in instance.workflows() if workflow.joining}
    if instance.needs_condition_check:
        tokens = instance.index.values()
        part_names |= {token.part for token in tokens if token.wait is WaitKind.CONDITION and token.held is None}
    return sorted(part_names - {HEAD})


def _encode_tokens(tokens: list[Any], part: str) -> list[TokenRow]:
    rows = []
    stack = list(reversed(tokens))
    while stack:
        token = stack.pop()
        rows.append(_encode_token(token))
        stack.extend(child for child in reversed(token.children) if child.part == part)
    return rows


def _encode_token(token: Token) -> TokenRow:
    parent = token.parent
    attributes = vars(token)
    fields: dict[str, Any] = {
        key: attributes[name] for key, name in _TOKEN_FIELDS.items() if attributes.get(name) is not None
    }
    if token.own_scope:
        fields["l"] = token.scope.values
        if token.scope.failed:
            fields["lx"] = token.scope.failed
    if token.cycle is not None:
        cycle: Cycle = token.cycle
        fields["c"] = [cycle.origin.isoformat(), cycle.period, cycle.shift, cycle.left, cycle.count]
        if cycle.until is not None:
            fields["c"].append(cycle.until.isoformat())
        if cycle.zone is not None:
            # a separate key, so that older versions can continue with the first offset
            fields["g"] = cycle.zone
    if token.many is not None:
        progress = token.many
        if _has_unstarted_items(token) and progress.chunks == 0:
            # Round the division up.
            progress.chunks = -(-progress.total // ITEMS_PER_PART)
        fields["m"] = [progress.total, progress.spawned, progress.done, progress.chunks]
    name = token.task_spec.name
    row = [token.id, name, token.state, "" if parent is token.workflow.task_tree else parent.id]
    return [*row, fields] if fields else row


def _load_scopes(instance: Instance, scopes: list[Any]) -> None:
    for host_id, rows, *records in scopes:
        if host_id == "":
            workflow: Any = instance
        else:
            host = instance.index[host_id]
            workflow = instance.create_subprocess(host, host.task_spec.element.id)
        if records:
            workflow.records.load(*records)
        for row in rows:
            _load_row(instance, workflow, row, workflow.part)


def _load_row(instance: Instance, workflow: Any, row: TokenRow, part: str) -> None:
    token_id, name, state, parent_id = row[:4]
    spec = workflow.spec.task_specs[name]
    parent = instance.index[parent_id] if parent_id else workflow.task_tree
    token = instance.adopt(Token(workflow, spec, parent, token_id, state), part)
    if len(row) > 4:  # noqa: PLR2004 - the row has optional fields
        _load_token_fields(token, row[4])
    if state == AT_A_JOIN:
        spec.line_up(token)


def _load_token_fields(token: Token, fields: dict[str, Any]) -> None:
    spec = token.task_spec
    for key in fields.keys() & _TOKEN_FIELDS.keys():
        setattr(token, _TOKEN_FIELDS[key], fields[key])
    if "w" in fields:
        token.wait = WaitKind(fields["w"])
    if "c" in fields:
        origin, period, shift, left, count, *until = fields["c"]
        ends_at = dt.datetime.fromisoformat(until[0]) if until else None
        token.cycle = Cycle(
            origin=dt.datetime.fromisoformat(origin),
            period=period,
            shift=shift,
            left=left,
            count=count,
            until=ends_at,
            zone=fields.get("g"),
        )
    if "m" in fields:
        spec.restore(token, *fields["m"])
    if "i" in fields:
        token.wrapper = token.parent
    if "l" in fields:
        outer_scope = token.wrapper.scope if token.wrapper is not None else token.workflow.scope
        token.scope = Scope(token.id, spec.element.id, fields["l"], outer_scope)
        token.scope.failed = fields.get("lx", {})
        token.own_scope = True


def _has_unstarted_items(token: Token) -> bool:
    progress = token.many
    return progress is not None and progress.items is not None and progress.spawned < progress.total


def _write_outputs_and_items(instance: Instance, token: Token) -> None:
    """Write the outputs of bodies that this step has finished, and the items that are still to come."""
    progress = token.many
    spec = token.task_spec
    assert progress is not None
    if spec.keeps_finished:
        for index, output in progress.outputs.items():
            instance.parts.write(spec.part_of(token, index), {"v": FORMAT, "o": output})
    progress.kept = spec.count_stored_bodies(progress.spawned, progress.done)
    if _has_unstarted_items(token):
        assert progress.items is not None
        for chunk in range(progress.chunks):
            items = progress.items[chunk * ITEMS_PER_PART : (chunk + 1) * ITEMS_PER_PART]
            instance.parts.write(f"{token.id}.i{chunk}", items)


def _require_known_format(part: Any) -> Any:
    if part.get("v") not in range(FORMAT, FORMAT_WITH_CHOICES + 1):
        raise StateUnreadable(format=part.get("v"), known=FORMAT)
    return part
