"""Compiles patterns into small programs and runs them with memoised backtracking.

Each pair of instruction and text position is tried once. This finds the same matches as other engines with greedy and
lazy repetition, in at most program size times text length steps. Only back-references need more, and the step limit
bounds them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from enum import IntEnum
from functools import lru_cache
from typing import Any, Final, NamedTuple

from saanphaen.engine.feel.limits import CHARACTERS_PER_STEP
from saanphaen.engine.feel.patterns.characters import PatternError
from saanphaen.engine.feel.patterns.syntax import (
    Alternation,
    Anchor,
    Backreference,
    CapturingGroup,
    Character,
    PatternNode,
    PatternParser,
    Repeat,
    Sequence,
)

_MAX_PROGRAM: Final = 5_000
_BATCH: Final = 256  # steps between checks of the step limit
_FLAGS: Final = frozenset("smixq")
_META: Final = frozenset("\\|.?*+(){}[]^$")


class Op(IntEnum):
    """The operation of an instruction, which is followed by up to two operands.

    - `CHARACTER` consumes a character of a set.
    - `SPLIT` tries its first target, and backtracks to its second.
    - `JUMP` goes to its first target. At the end of a repetition, its second target is the way out.
    - `SAVE` stores the text position in a slot, of which each group has two.
    - `ANCHOR` matches `^` or `$`, and `AGAIN` matches a back-reference.

    Within the two `SAVE` instructions of the whole match, `a*` becomes `1: SPLIT 2, 4`, `2: CHARACTER a` and
    `3: JUMP 1, 4`.
    """

    CHARACTER = 0
    SPLIT = 1
    JUMP = 2
    SAVE = 3
    ANCHOR = 4
    AGAIN = 5
    DONE = 6


Instruction = tuple[Op, Any, Any]
Spend = Callable[[int], None]


class Match(NamedTuple):
    """The position of a match. `groups` has the start and end of each group, with the whole match first."""

    start: int
    end: int
    groups: tuple[tuple[int, int] | None, ...]


@dataclass(frozen=True, slots=True)
class Pattern:
    """A compiled pattern. `literal` is set if the pattern is plain text."""

    program: tuple[Instruction, ...]
    groups: int
    has_backreferences: bool
    literal: str | None = None

    def search(self, text: str, start: int, spend: Spend) -> Match | None:
        """Return the first match at or after `start`, reporting the steps used to `spend` in batches."""
        if self.literal is not None:
            index = text.find(self.literal, start)
            spend(1 + ((index if index >= 0 else len(text)) - start) // CHARACTERS_PER_STEP)
            if index < 0:
                return None
            end = index + len(self.literal)
            return Match(index, end, ((index, end),))
        seen: set[int] | None = None if self.has_backreferences else set()
        for position in range(start, len(text) + 1):
            slots = self._match_at(text, position, seen, spend)
            if slots is not None:
                pairs = zip(slots[::2], slots[1::2], strict=True)
                groups = tuple((first, last) if last >= 0 else None for first, last in pairs)
                return Match(slots[0], slots[1], groups)
        return None

    def matches(self, text: str, spend: Spend) -> Iterator[Match]:
        """Yield all non-overlapping matches."""
        position = 0
        while position <= len(text):
            match = self.search(text, position, spend)
            if match is None:
                return
            yield match
            position = match.end if match.end > match.start else match.end + 1

    def _match_at(  # noqa: C901, PLR0912 - a single loop is faster
        self, text: str, start: int, seen: set[int] | None, spend: Spend
    ) -> list[int] | None:
        """Try to match at `start`, and return the start and end positions of the groups.

        The inner loop follows one path through the program until it fails, which `break` stands for. The outer loop
        then backtracks to the last alternative on the stack. `seen` has each pair of text position and instruction that
        has been tried. It is None if back-references can make a second try end differently.
        """
        program = self.program
        program_size = len(self.program)
        slots = [-1] * (2 * (self.groups + 1))
        # An entry is (program counter, text position, -1), or (unused, previous value, slot) to undo a SAVE.
        stack: list[tuple[int, int, int]] = [(0, start, -1)]
        steps = 0
        while stack:
            counter, position, restored_slot = stack.pop()
            if restored_slot >= 0:
                slots[restored_slot] = position  # restore the previous value when backtracking
                continue
            while True:
                steps += 1
                if steps == _BATCH:
                    spend(steps)
                    steps = 0
                if seen is not None:
                    key = position * program_size + counter
                    if key in seen:
                        break
                    seen.add(key)
                op, first, second = program[counter]
                if op is Op.CHARACTER:
                    if position == len(text) or not first(text[position]):
                        break
                    counter = counter + 1
                    position = position + 1
                elif op is Op.SPLIT:
                    stack.append((second, position, -1))
                    counter = first
                elif op is Op.JUMP:
                    # An iteration that consumed nothing ends the repetition, as in Java and Python.
                    is_empty_iteration = (
                        second is not None and seen is not None and position * program_size + first in seen
                    )
                    counter = second if is_empty_iteration else first
                elif op is Op.SAVE:
                    stack.append((counter, slots[first], first))
                    slots[first] = position
                    counter += 1
                elif op is Op.DONE:
                    spend(steps)
                    return slots
                else:
                    next_position = self._match_anchor_or_backreference(program[counter], text, position, slots)
                    if next_position is None:
                        break
                    counter = counter + 1
                    position = next_position
        spend(steps + 1)
        return None

    def _match_anchor_or_backreference(
        self, instruction: Instruction, text: str, position: int, slots: list[int]
    ) -> int | None:
        """Return the position after an anchor or back-reference, or None if it does not match here."""
        op, first, second = instruction
        if op is Op.ANCHOR:
            return position if _anchor_matches(first, second, text, position) else None
        start = slots[2 * first]
        end = slots[2 * first + 1]
        if end < 0:
            return position  # a group that captured nothing matches the empty string
        captured = text[start:end]
        upcoming = text[position : position + end - start]
        same = captured.casefold() == upcoming.casefold() if second else captured == upcoming
        return position + end - start if same else None


def _anchor_matches(anchor: str, multiline: bool, text: str, position: int) -> bool:  # noqa: FBT001 - part of the instruction
    if anchor == "^":
        return position == 0 or (multiline and position < len(text) and text[position - 1] == "\n")
    return position == len(text) or (multiline and text[position] == "\n")


@lru_cache(maxsize=512)
def compile_pattern(text: str, flags: str = "") -> Pattern:
    """Compile a pattern.

    Raises:
        PatternError: The pattern or a flag is not valid in XPath.
    """
    if not set(flags) <= _FLAGS:
        raise PatternError(f"Expected flags among s, m, i, x and q, but got {flags!r}.")
    # With the flag `q`, every character of the pattern is literal.
    if "q" in flags:
        text = "".join(f"\\{character}" if character in _META or character == "-" else character for character in text)
        flags = "i" if "i" in flags else ""
    elif not flags and text and not _META & set(text):
        return Pattern((), 0, has_backreferences=False, literal=text)
    reader = PatternParser(text, flags)
    writer = _ProgramWriter()
    writer.write(CapturingGroup(reader.pattern(), 0))
    writer.add(Op.DONE)
    return Pattern(tuple(writer.program), reader.groups, writer.has_backreferences)


class _ProgramWriter:
    """Translates the syntax tree of a pattern into instructions."""

    def __init__(self) -> None:
        self.program: list[Instruction] = []
        self.has_backreferences = False

    def add(self, op: Op, first: Any = None, second: Any = None) -> int:
        if len(self.program) >= _MAX_PROGRAM:
            raise PatternError(f"Expected a pattern of at most {_MAX_PROGRAM} steps.")
        self.program.append((op, first, second))
        return len(self.program) - 1

    def write(self, part: PatternNode) -> None:
        match part:
            case Character():
                self.add(Op.CHARACTER, part.character_set)
            case Sequence():
                for inner in part.parts:
                    self.write(inner)
            case CapturingGroup():
                self.add(Op.SAVE, 2 * part.number)
                self.write(part.part)
                self.add(Op.SAVE, 2 * part.number + 1)
            case Alternation():
                self._write_choice(part)
            case Repeat():
                self._write_repeat(part)
            case Anchor():
                self.add(Op.ANCHOR, part.symbol, part.lines)
            case Backreference():
                self.has_backreferences = True
                self.add(Op.AGAIN, part.number, part.any_case)

    def _write_choice(self, part: Alternation) -> None:
        ends = []
        for branch in part.branches[:-1]:
            split = self.add(Op.SPLIT)
            self.write(branch)
            ends.append(self.add(Op.JUMP))
            self.program[split] = (Op.SPLIT, split + 1, len(self.program))
        self.write(part.branches[-1])
        for end in ends:
            self.program[end] = (Op.JUMP, len(self.program), None)

    def _write_repeat(self, part: Repeat) -> None:
        for _ in range(part.min_count):
            self.write(part.part)
        if part.max_count is None:
            split = self.add(Op.SPLIT)
            self.write(part.part)
            self.add(Op.JUMP, split, len(self.program) + 1)
            self._set_split_targets([split], greedy=part.greedy)
            return
        splits = []
        for _ in range(part.max_count - part.min_count):
            splits.append(self.add(Op.SPLIT))
            self.write(part.part)
        self._set_split_targets(splits, greedy=part.greedy)

    def _set_split_targets(self, splits: list[int], *, greedy: bool) -> None:
        """Point each split at the repeated part and at what follows it. A greedy split tries the part first."""
        end = len(self.program)
        for split in splits:
            first, second = (split + 1, end) if greedy else (end, split + 1)
            self.program[split] = (Op.SPLIT, first, second)
