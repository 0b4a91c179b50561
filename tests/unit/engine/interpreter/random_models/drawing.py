"""Draws processes that are made of blocks."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from tests.support.engine.bpmn import Builder, process
from tests.unit.engine.interpreter.random_models.blocks import (
    Again,
    Block,
    Catch,
    Choice,
    Choices,
    Crowd,
    Jump,
    Leave,
    Loop,
    Many,
    Quorum,
    Race,
    Rounds,
    Script,
    Sequence,
    Some,
    Spread,
    Sub,
    Task,
    Together,
)

RUN: Final = "run"  # the variable that tells a run from others of its process
TIMERS: Final[Mapping[str, Mapping[str, str]]] = {"timer": {"timer": "PT1H"}, "cycle": {"cycle": "R2/PT1H"}}


@dataclass
class Drawing:
    """A process as the engine reads it, and what the test must know of it."""

    builder: Builder
    items: dict[str, tuple[str, ...]] = field(default_factory=dict)  # item variables around each waiting element


def draw(body: Sequence) -> Drawing:
    """Draw a process."""
    opens = isinstance(body.blocks[0], Race) and body.blocks[0].opens if body.blocks else False
    drawing = Drawing(process("p") if opens else process("p").start("start"))
    _draw(drawing, drawing.builder, body, ())
    drawing.builder.end("end")
    return drawing


def _draw(drawing: Drawing, to: Builder, block: Block, items: tuple[str, ...]) -> None:
    match block:
        case Sequence():
            for one in block.blocks:
                _draw(drawing, to, one, items)
        case Task():
            to.user_task(block.id, **_turns(block), **_many(block.id, block.many, f"= res_{block.id}"))
            drawing.items[block.id] = _items(block, items)
            _boundaries(drawing, to, block, items)
        case Catch():
            _also(to.catch(block.id, **_event(block.id, block.kind, items)), block.id, block.kind, items)
            drawing.items[block.id] = items
        case Script():
            to.script(block.id, f"= n_{block.id} + 1", f"n_{block.id}")
        case Choice():
            to.exclusive(block.id)
            _branches(drawing, to, block.id, block.branches, items, gateway="exclusive")
            to.at(f"{block.id}_join")
        case Together():
            _split(drawing, to, block.id, "user_task" if block.by_task else "parallel", items)
            _branches(drawing, to, block.id, [(None, one) for one in block.branches], items, gateway="parallel")
            to.at(f"{block.id}_join")
        case Some():
            _split(drawing, to, block.id, "user_task" if block.by_task else "inclusive", items)
            _branches(drawing, to, block.id, block.branches, items, gateway="inclusive")
            to.at(f"{block.id}_join")
        case Loop():
            to.exclusive(f"{block.id}_in")
            _draw(drawing, to, block.body, items)
            to.exclusive(block.id).flow_if(f"= {block.again}").to(f"{block.id}_in").at(block.id).otherwise()
        case Leave():
            to.exclusive(block.id).flow_if(f"= {block.flag}").end(f"{block.id}_end").at(block.id).otherwise()
        case Spread():
            _split(drawing, to, block.id, "user_task", items)
            for number, branch in enumerate(block.branches):
                to.at(block.id)
                _draw(drawing, to, branch, items)
                to.to(f"{block.id}_meet") if number else to.task(f"{block.id}_meet")
            _draw(drawing, to.at(f"{block.id}_meet"), block.tail, items)
        case Quorum():
            to.parallel(block.id)
            for number, branch in enumerate(block.branches):
                to.at(block.id)
                _draw(drawing, to, branch, items)
                join = f"{block.id}_join"
                to.to(join) if number else to.complex(join, f"= activationCount >= {block.enough}")
            _draw(drawing, to.at(f"{block.id}_join"), block.tail, items)
        case Rounds():
            _rounds(to, block)
        case Jump():
            to.throw(f"{block.id}_from", link=block.id).catch(f"{block.id}_to", link=block.id)
        case Sub():
            _sub(drawing, to, block, items)
        case Crowd():
            _draw(drawing, to.task(block.id).set(block.id, completionQuantity=str(block.size)), block.path, items)
            to.user_task(f"{block.id}_all").set(f"{block.id}_all", startQuantity=str(block.size))
            drawing.items[f"{block.id}_all"] = items
        case Race():
            _race(drawing, to, block, items)
        case Choices():
            _choices(drawing, to, block, items)


def _split(drawing: Drawing, to: Builder, key: str, gateway: str, items: tuple[str, ...]) -> None:
    drawing.items[key] = items
    getattr(to, gateway)(key)


def _branches(drawing, to: Builder, key: str, branches, items: tuple[str, ...], *, gateway: str) -> None:
    for number, (flag, branch) in enumerate(branches):
        to.at(key)
        if flag is not None:
            to.flow_if(f"= {flag}")
        elif gateway != "parallel":
            to.otherwise()
        _draw(drawing, to, branch, items)
        if number:
            to.to(f"{key}_join")
        else:
            getattr(to, gateway)(f"{key}_join")


def _boundaries(drawing: Drawing, to: Builder, host: Task | Sub | Choices, items: tuple[str, ...]) -> None:
    out = host.id
    if any(boundary.merges for boundary in host.boundaries):
        out = f"{host.id}_out"
        to.exclusive(out)
    for boundary in host.boundaries:
        event = _event(boundary.id, boundary.kind, items)
        to.boundary(host.id, boundary.id, interrupting=boundary.interrupting, **event)
        _also(to, boundary.id, boundary.kind, items)
        drawing.items[boundary.id] = items
        _draw(drawing, to, boundary.path, items)
        if boundary.merges:
            to.to(out)
        else:
            to.end(f"{boundary.id}_end")
    to.at(out)


def _sub(drawing: Drawing, to: Builder, block: Sub, items: tuple[str, ...]) -> None:
    inner = to.inner().start(f"{block.id}_start")
    inside = _items(block, items)
    _draw(drawing, inner, block.body, inside)
    inner.end(f"{block.id}_end")
    for handler in block.handlers:
        event = _event(handler.event, handler.kind, inside)
        path = inner.inner().start(handler.event, interrupting=handler.interrupting, **event)
        _also(path, handler.event, handler.kind, inside)
        drawing.items[handler.event] = inside
        _draw(drawing, path, handler.path, (*inside, f"v_{handler.event}"))
        inner.sub(handler.id, path.end(f"{handler.id}_end"), event=True, inputs={f"v_{handler.event}": "= null"})
    turned = {flag: f"= {flag} = false" for flag in block.shadows}
    told = {f"got_{block.id}": f"= {block.tells}"} if block.tells else None
    to.sub(block.id, inner, inputs=turned, outputs=told, **_many(block.id, block.many, f"= item_{block.id}"))
    _boundaries(drawing, to, block, items)


def _race(drawing: Drawing, to: Builder, block: Race, items: tuple[str, ...]) -> None:
    to.event_gateway(block.id, starts=block.opens, type="Parallel" if block.parallel else None)
    for number, (kind, branch) in enumerate(block.branches):
        event = block.event(number)
        to.at(block.id).catch(event, **_event(event, kind, items))
        drawing.items[event] = items
        _draw(drawing, to, branch, items)
        if number:
            to.to(f"{block.id}_join")
        else:
            (to.parallel if block.parallel else to.exclusive)(f"{block.id}_join")


def _choices(drawing: Drawing, to: Builder, block: Choices, items: tuple[str, ...]) -> None:
    inner = to.inner()
    for piece in block.pieces:
        inner.apart()
        for one in piece:
            _draw(drawing, inner, one, items)
    names = ", ".join(f'"{block.names()[number]}"' for number in block.active)
    to.ad_hoc(
        block.id,
        inner,
        active=f"= [{names}]" if names or not block.until else None,  # else somebody would have to say that it is done
        until=f"= {block.until}" if block.until else None,
        ordering="Sequential" if block.sequential else None,
        cancels=block.cancels,
    )
    drawing.items[block.id] = items
    _boundaries(drawing, to, block, items)


def _rounds(to: Builder, block: Rounds) -> None:
    count = f"c_{block.id}"
    inner = to.inner().start(f"{block.id}_start").exclusive(f"{block.id}_in")
    inner.script(f"{block.id}_count", f"= {count} + 1", count).exclusive(f"{block.id}_more")
    inner.flow_if(f"= {count} < {block.times}").to(f"{block.id}_in").at(f"{block.id}_more").otherwise()
    to.sub(block.id, inner.end(f"{block.id}_end"), inputs={count: "= 0"})


def _turns(block: Task) -> dict[str, dict[str, str]]:
    key, flag = block.id, block.turns
    if flag is None:
        return {}
    return {"inputs": {f"in_{key}": f"= {flag}"}, "outputs": {flag: f"= in_{key} = false", f"got_{key}": f"= v_{key}"}}


def _event(key: str, kind: str, items: tuple[str, ...]) -> dict[str, str]:
    return dict(TIMERS[kind]) if kind in TIMERS else {"message": key, "key_": _key(items)}


def _also(to: Builder, key: str, kind: str, items: tuple[str, ...]) -> None:
    """Draw the second of two events."""
    if kind == "either":
        to.also(key, timer="PT1H")
    elif kind == "both":
        to.also(key, parallel=True, message=f"{key}_too", key_=_key(items))


def _key(items: tuple[str, ...]) -> str:
    """Tell by its correlation key to which run, and to which of the bodies in it, a message goes."""
    return f"= string([{', '.join((RUN, *items))}])"


def _items(block: Task | Sub, items: tuple[str, ...]) -> tuple[str, ...]:
    return (*items, f"item_{block.id}") if isinstance(block.many, Many) else items


def _many(key: str, many: Many | Again | None, result: str) -> dict[str, str]:
    if many is None:
        return {}
    if isinstance(many, Again):
        return {"loop": f"= {many.flag}", "most": str(many.most), **({"before": "yes"} if many.before else {})}
    found = {
        "each": f"= [{', '.join(str(number) for number in range(1, many.count + 1))}]",
        "item": f"item_{key}",
        "collect": f"out_{key}",
        "result": result,
    }
    if many.sequential:
        found["sequential"] = "yes"
    if many.until is not None:
        found["until"] = f"= numberOfCompletedInstances >= {many.until}"
    return found
