"""State as bytes and back, in a versioned format of our own: tokens in order, scopes, queues; a part for each body.

A row is `[id, element, state, id of the token above or "", rest]`; `rest` holds only what is set. Values of variables
are written by `engine.codec`, which keeps every type. A head whose step was cut short names the queues of tokens that
move or work next (`m`, `w`), the parts in which a join may be ready or an event has to look (`j`), and the variables
that conditional events have still to look at (`c`); any head names the parked tokens (`p`).
"""

from __future__ import annotations

import datetime as dt
from typing import Any, Final

from engine.errors import StateUnreadable
from engine.interpreter.contract import WaitKind
from engine.interpreter.instance import Instance
from engine.interpreter.scopes import Scope
from engine.interpreter.spiffworkflow import AT_A_JOIN, ITEMS_IN_A_PART, Token
from engine.interpreter.timers import Cycle

FORMAT: Final = 1
FORMAT_WITH_VARIABLES_APART: Final = 2
"""That of a head which names variables with parts of their own (`a`); earlier versions must not take it for theirs."""

FORMAT_WITH_RECORDS_APART: Final = 3
"""That of a part in which a scope names parts with older records of what can be undone."""

FORMAT_WITH_CHOICES: Final = 4
"""That of a part with scopes of what was chosen in an ad-hoc sub-process, with a timer that says when it ends, or with
places that are kept among the records of what can be undone."""

HEAD: Final = ""

Row = list[Any]
# Fields of a token that are stored as they are, while they are set on it.
_PLAIN: Final = {
    "r": "results",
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
    newest = {token.part for token in instance.index.values() if _is_new(token)}
    for workflow in instance.workflows():
        host = "" if workflow.host is None else workflow.host.id
        rows = _rows(workflow.root_tokens(), workflow.part)
        scopes[workflow.part].append([host, rows, *workflow.records.store()])
    for part, counter in instance.counters.items():
        if part != HEAD:
            body = _row(instance.index[part])
            version = FORMAT_WITH_CHOICES if part in newest else _format_of(scopes[part])
            instance.parts.write(part, {"v": version, "n": counter, "b": body, "s": scopes[part]})
    for token in list(instance.index.values()):
        if token.many is not None:
            _write_many(instance, token)
    small, apart = instance.data.store()
    head: dict[str, Any] = {"v": _format_of(scopes[HEAD]), "n": instance.counters[HEAD], "d": small, "s": scopes[HEAD]}
    if apart:
        head |= {"v": max(head["v"], FORMAT_WITH_VARIABLES_APART), "a": apart}
    if HEAD in newest:
        head["v"] = FORMAT_WITH_CHOICES
    head |= _going_on(instance)
    if instance.error is not None:
        head["e"] = instance.error
    instance.parts.write(HEAD, head)


def load_head(instance: Instance) -> None:
    """Fill an empty instance from its head."""
    head = _checked(instance.parts.value(HEAD))
    instance.data.load(head["d"], head.get("a", ()))
    instance.counters[HEAD] = head["n"]
    instance.error = head.get("e")
    _load_scopes(instance, head["s"])
    for name, queue in (("m", instance.moving), ("w", instance.work)):
        for token_id in head.get(name, ()):
            token = instance.find(token_id)
            if token is not None:
                queue.append(token)
                if queue is instance.work:
                    token.task_spec.foretell(token)
    for part in head.get("j", ()):
        instance.find(part)  # loads it
    instance.parked.update(dict.fromkeys(head.get("p", ())))
    instance.changed, instance.to_look = set(head.get("c", ())), "c" in head


def load_body(instance: Instance, wrapper: Token, index: int) -> None:
    """Load a body from its part, or its output when it is finished."""
    name = wrapper.task_spec.part_of(wrapper, index)
    part = _checked(instance.parts.value(name))
    assert wrapper.many is not None
    if "b" not in part:
        wrapper.many.outputs[index] = part.get("o")
        return
    instance.counters[name] = part["n"]
    _load_row(instance, wrapper.workflow, part["b"], name)
    _load_scopes(instance, part["s"])


def _is_new(token: Token) -> bool:
    """Tell whether a token is one that earlier versions cannot read."""
    return token.task_spec.holds_choice or (token.cycle is not None and token.cycle.until is not None)


def _format_of(scopes: list[Any]) -> int:
    # host, rows, newest records, number of parts with older ones, whether places are kept among them
    return {4: FORMAT_WITH_RECORDS_APART, 5: FORMAT_WITH_CHOICES}.get(max(map(len, scopes), default=0), FORMAT)


def _going_on(instance: Instance) -> dict[str, list[str]]:
    """Return what the next step takes up, as far as there is any."""
    found = {
        "m": [token.id for token in (*instance.endings.held, *instance.moving) if token.alive],
        "w": [token.id for token in instance.work if token.alive],
        "j": _parts_going_on(instance),
        "p": list(instance.parked),
    }
    going_on = {name: ids for name, ids in found.items() if ids}
    return going_on | {"c": sorted(instance.changed)} if instance.to_look else going_on


def _parts_going_on(instance: Instance) -> list[str]:
    """Return the parts in which a join may be ready, or an event has still to look, when a step was cut short."""
    if not instance.unfinished:
        return []
    found = {workflow.part for workflow in instance.workflows() if workflow.joining}
    if instance.to_look:
        tokens = instance.index.values()
        found |= {token.part for token in tokens if token.wait is WaitKind.CONDITION and token.held is None}
    return sorted(found - {HEAD})


def _rows(tokens: list[Any], part: str) -> list[Row]:
    found, to_see = [], list(reversed(tokens))
    while to_see:
        token = to_see.pop()
        found.append(_row(token))
        to_see.extend(child for child in reversed(token.children) if child.part == part)
    return found


def _row(token: Token) -> Row:
    above, own = token.parent, vars(token)
    rest: dict[str, Any] = {key: own[name] for key, name in _PLAIN.items() if own.get(name) is not None}
    if token.own_scope:
        rest["l"] = token.scope.values
    if token.cycle is not None:
        cycle: Cycle = token.cycle
        rest["c"] = [cycle.origin.isoformat(), cycle.period, cycle.shift, cycle.left, cycle.count]
        if cycle.until is not None:
            rest["c"].append(cycle.until.isoformat())
        if cycle.zone is not None:
            rest["g"] = cycle.zone  # apart: versions that know no zones go on by the offset of the first time
    if token.many is not None:
        many = token.many
        if _waits_for_items(token) and many.chunks == 0:
            many.chunks = -(-many.total // ITEMS_IN_A_PART)
        rest["m"] = [many.total, many.spawned, many.done, many.chunks]
    name = token.task_spec.name
    row = [token.id, name, token.state, "" if above is token.workflow.task_tree else above.id]
    return [*row, rest] if rest else row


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


def _load_row(instance: Instance, workflow: Any, row: Row, part: str) -> None:
    token_id, name, state, above_id = row[:4]
    spec = workflow.spec.task_specs[name]
    above = instance.index[above_id] if above_id else workflow.task_tree
    token = instance.adopt(Token(workflow, spec, above, token_id, state), part)
    if len(row) > 4:  # noqa: PLR2004 - the row has a rest
        _load_rest(token, row[4])
    if state == AT_A_JOIN:
        spec.line_up(token)


def _load_rest(token: Token, rest: dict[str, Any]) -> None:
    spec = token.task_spec
    for key in rest.keys() & _PLAIN.keys():
        setattr(token, _PLAIN[key], rest[key])
    if "w" in rest:
        token.wait = WaitKind(rest["w"])
    if "c" in rest:
        origin, period, shift, left, count, *until = rest["c"]
        ends = dt.datetime.fromisoformat(until[0]) if until else None
        token.cycle = Cycle(dt.datetime.fromisoformat(origin), period, shift, left, count, ends, rest.get("g"))
    if "m" in rest:
        spec.restore(token, *rest["m"])
    if "i" in rest:
        token.wrapper = token.parent
    if "l" in rest:
        around = token.wrapper.scope if token.wrapper is not None else token.workflow.scope
        token.scope = Scope(token.id, spec.element.id, rest["l"], around)
        token.own_scope = True


def _waits_for_items(token: Token) -> bool:
    many = token.many
    return many is not None and many.items is not None and many.spawned < many.total


def _write_many(instance: Instance, token: Token) -> None:
    """Write the outputs of bodies that this step has finished, and the items that are still to come."""
    many, spec = token.many, token.task_spec
    assert many is not None
    if spec.keeps_finished:
        for index, output in many.outputs.items():
            instance.parts.write(spec.part_of(token, index), {"v": FORMAT, "o": output})
    many.kept = spec.kept_of(many.spawned, many.done)
    if _waits_for_items(token):
        assert many.items is not None
        for chunk in range(many.chunks):
            items = many.items[chunk * ITEMS_IN_A_PART : (chunk + 1) * ITEMS_IN_A_PART]
            instance.parts.write(f"{token.id}.i{chunk}", items)


def _checked(part: Any) -> Any:
    if part.get("v") not in range(FORMAT, FORMAT_WITH_CHOICES + 1):
        raise StateUnreadable(format=part.get("v"), known=FORMAT)
    return part
