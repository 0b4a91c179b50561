"""Generates random block-structured processes whose result does not depend on the execution order within a step."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from random import Random
from typing import Any

from tests.unit.engine.interpreter.random_models.blocks import (
    Again,
    Block,
    Boundary,
    Catch,
    Choice,
    Choices,
    Crowd,
    Handler,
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
from tests.unit.engine.interpreter.random_models.drawing import RUN


class Model:
    """A random process: blocks up to a size, and the variables that they ask for."""

    def __init__(self, random: Random, size: int) -> None:
        self.random = random
        self.left = size
        self.number = 0
        self.flags: list[str] = []
        self.again: list[str] = []
        self.enough: list[str] = []
        self.counters: list[str] = []
        self.first = 0  # the event that begins it, where there are several
        opening = self._opening() if self._chance(0.1) else ()
        self.body = Sequence((*opening, *self._sequence(vanish=True, spreads=True).blocks))

    @property
    def begins(self) -> str | None:
        """The event that begins it, where it has no plain start."""
        opening = self.body.blocks[0] if self.body.blocks else None
        return opening.event(self.first) if isinstance(opening, Race) and opening.opens else None

    def variables(self) -> dict[str, Any]:
        """What the process starts with."""
        return {**self.decisions(), **dict.fromkeys(self.counters, 0), RUN: "one"}

    def decisions(self) -> dict[str, bool]:
        """Every flag set or not."""
        rare = (*self.again, *self.enough)
        return {flag: self._chance(0.5) for flag in self.flags} | {flag: self._chance(0.3) for flag in rare}

    def closing(self) -> dict[str, bool]:
        """What lets it end: no more rounds, and enough is done."""
        return dict.fromkeys(self.again, False) | dict.fromkeys(self.enough, True)

    def _chance(self, share: float) -> bool:
        return self.random.random() < share

    def _id(self, kind: str) -> str:
        self.number += 1
        return f"{kind}{self.number}"

    def _flag(self) -> str:
        if not self.flags or self._chance(0.6):
            self.flags.append(f"f{len(self.flags)}")
        return self.random.choice(self.flags)

    def _sequence(
        self, *, vanish: bool, plain: bool = False, waits: bool = False, spreads: bool = False, deep: int = 0
    ) -> Sequence:
        """Make blocks in a row.

        Args:
            vanish: A token may end on the way.
            plain: Several tokens may be on the way at once: only what keeps no account of them by itself.
            waits: A token never passes without waiting.
            spreads: Tokens may go on side by side up to the end.
            deep: In how many blocks it stands.
        """
        blocks: list[Block] = [Task(self._id("t"))] if waits else []
        for _ in range(self.random.randint(0, 3)):
            if self.left <= 0:
                break
            self.left -= 1
            blocks.append(self._block(vanish=vanish, plain=plain, deep=deep))
        if spreads and self._chance(0.15):
            branches = tuple(self._sequence(vanish=vanish, deep=3) for _ in range(2))
            blocks.append(Spread(self._id("spread"), branches, self._sequence(vanish=True, plain=True, deep=3)))
        elif spreads and self._chance(0.15):
            branches = tuple(self._sequence(vanish=False, deep=3) for _ in range(self.random.randint(2, 4)))
            tail = self._sequence(vanish=vanish, deep=3)
            blocks.append(Quorum(self._id("quorum"), branches, self.random.randint(1, len(branches)), tail))
        return Sequence(tuple(blocks))

    def _block(self, *, vanish: bool, plain: bool, deep: int) -> Block:
        kinds = ["task", "task", "catch", "choice", "together", "rounds", "script", "jump", "race", "crowd"]
        kinds += ["leave"] if vanish else []
        kinds += [] if plain else ["task", "sub", "sub", "some", "some", "loop", "choices"]
        if deep > 3 or self.left <= 0:
            kinds = ["task", "script"]
        kind = self.random.choice(kinds)
        if kind in ("choice", "together", "some", "loop", "race", "crowd"):
            return self._routed(kind, vanish=vanish, plain=plain, deep=deep + 1)
        key = self._id(kind)
        makes: dict[str, Callable[[], Block]] = {
            "sub": lambda: self._sub(key, vanish, deep),
            "task": lambda: Task(key) if plain else self._task(key, self._boundaries(key, vanish, deep)),
            "choices": lambda: self._choices(key, vanish, deep),
            "script": lambda: self._script(key),
            "catch": lambda: Catch(
                key, self.random.choice(["timer", "message", "either", *([] if plain else ["both"])])
            ),
            "leave": lambda: Leave(key, self._flag()),
            "jump": lambda: Jump(key),
            "rounds": lambda: Rounds(key, self.random.randint(1, 4)),
        }
        return makes[kind]()

    def _script(self, key: str) -> Script:
        self.counters.append(f"n_{key}")
        return Script(key)

    def _task(self, key: str, boundaries: tuple[Boundary, ...] = ()) -> Task:
        return Task(key, boundaries, self._many(), self._flag() if self._chance(0.3) else None)

    def _routed(self, kind: str, **inside: Any) -> Block:
        match kind:
            case "choice":
                branches = [(self._flag(), self._sequence(**inside)) for _ in range(self.random.randint(1, 2))]
                return Choice(self._id("choice"), (*branches, (None, self._sequence(**inside))))
            case "together":
                # A token that ends before the join would leave the others there for ever.
                inside["vanish"] = False
                count = self.random.randint(2, 3)
                sides = tuple(self._sequence(**inside) for _ in range(count))
                return Together(self._id("all"), sides, not inside["plain"] and self._chance(0.3))
            case "some":
                branches = [(self._flag(), self._sequence(**inside)) for _ in range(self.random.randint(1, 3))]
                return Some(self._id("some"), (*branches, (None, self._sequence(**inside))), self._chance(0.3))
            case "race":
                kinds = [self.random.choice(["timer", "message"]) for _ in range(2)]
                return Race(self._id("race"), tuple((one, self._sequence(**inside)) for one in kinds))
            case "crowd":
                inside |= {"vanish": False, "plain": True}
                return Crowd(self._id("crowd"), self.random.randint(2, 3), self._sequence(**inside))
            case _:
                self.again.append(f"again{len(self.again)}")
                return Loop(self._id("loop"), self._sequence(**inside, waits=True), self.again[-1])

    def _sub(self, key: str, vanish: bool, deep: int) -> Sub:
        many = self._many()
        body = self._sequence(vanish=True, spreads=many is None, waits=many is not None, deep=deep + 1)
        shadows = tuple(sorted({self._flag() for _ in range(self.random.randint(0, 2))}))
        tells = self._flag() if self._chance(0.3) else None
        return Sub(key, body, shadows, self._boundaries(key, vanish, deep), many, self._handlers(key, deep), tells)

    def _opening(self) -> tuple[Race, ...]:
        """Several messages, each of which may begin it; or all of which are waited for, once one has."""
        parallel, count = self._chance(0.5), self.random.randint(2, 3)
        self.first = self.random.randrange(count)
        branches = tuple(("message", self._sequence(vanish=not parallel, deep=3)) for _ in range(count))
        return (Race(self._id("opening"), branches, opens=True, parallel=parallel),)

    def _choices(self, key: str, vanish: bool, deep: int) -> Choices:
        """What is chosen begins with a task, so that nothing is over before all that begins together has begun."""
        pieces = []
        for _ in range(self.random.randint(1, 3)):
            first = Task(self._id("task"))
            pieces.append((first, *(self._following(deep) for _ in range(self.random.choice([0, 0, 1, 2])))))
        active = tuple(self.random.sample(range(len(pieces)), self.random.randint(0, len(pieces))))
        until = None
        if self._chance(0.6):
            self.enough.append(until := f"enough{len(self.enough)}")
        bounded = self._boundaries(key, vanish, deep)
        return Choices(key, tuple(pieces), active, self._chance(0.4), until, self._chance(0.6), bounded)

    def _following(self, deep: int) -> Block:
        kind = self.random.choice(["task", "script", "sub"])
        key = self._id(kind)
        if kind == "script":
            return self._script(key)
        if kind == "task":
            return self._task(key)
        return replace(self._sub(key, vanish=True, deep=max(deep, 2)), boundaries=())

    def _handlers(self, scope: str, deep: int) -> tuple[Handler, ...]:
        """Event sub-processes; each of their runs has a scope of its own, so that anything may be in it."""
        found = []
        for number in range(self.random.choice([0, 0, 0, 1, 1, 2])):
            interrupting = self._chance(0.4)
            kind = self.random.choice(["timer", "cycle", "message", "either", "both"])
            path = self._sequence(vanish=True, deep=deep + 2)
            found.append(Handler(f"{scope}_h{number}", kind, interrupting, path))
        return tuple(found)

    def _many(self) -> Many | Again | None:
        if self._chance(0.7):
            return None
        if self._chance(0.3):
            return Again(self._flag(), self.random.randint(1, 4), self._chance(0.4))
        count = self.random.randint(0, 4)
        until = self.random.randint(1, count) if count and self._chance(0.4) else None
        return Many(count, self._chance(0.4), until)

    def _boundaries(self, host: str, vanish: bool, deep: int) -> tuple[Boundary, ...]:
        found = []
        for number in range(self.random.choice([0, 0, 0, 1, 1, 2])):
            interrupting = self._chance(0.5)
            merges = interrupting and (not vanish or self._chance(0.5))
            kind = self.random.choice(["timer", "message", "either", "both", *([] if interrupting else ["cycle"])])
            path = self._sequence(vanish=vanish or not merges, plain=not merges, deep=deep + 2)
            found.append(Boundary(f"{host}_b{number}", kind, interrupting, path, merges))
        return tuple(found)
