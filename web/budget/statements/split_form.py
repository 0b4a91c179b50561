"""The form that divides one budget line among activities."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from workflows.budget.lines import AssignedLine, Portion
from workflows.budget.matching.suggestions import Matcher, Target
from workflows.core.money import format_baht
from workflows.lists.values.amounts import says_nothing, typed_money
from workflows.lists.vocabulary.budget_names import folded

_MOST_OTHERS: Final = 30


class SplitForm:
    """The typed or prefilled amounts by activity id, their errors, and what they leave of the line."""

    def __init__(
        self,
        one: AssignedLine,
        lines: Sequence[AssignedLine],
        targets: Sequence[Target],
        sent: Mapping[str, str] | None,
    ) -> None:
        self.assigned = one
        self._targets = {target.activity.id: target for target in targets}
        self.reasons: dict[int, Sequence[str]] = {}
        if sent is None:
            matcher = Matcher(targets)
            self.reasons = {found.target.activity.id: found.reasons for found in matcher.suggest(one.line)}
            sent = {f"share-{key}": format_baht(satang) for key, satang in matcher.prefill(one, lines).items()}
        self.typed = {key: text for key in self._targets if not says_nothing(text := sent.get(f"share-{key}", ""))}
        self.query, self.version = sent.get("q", "")[:100], sent.get("version", str(one.version))
        amounts = {key: _satang(text, one.line.amount) for key, text in self.typed.items()}
        # The form does not show what an activity has committed and paid, so saving keeps those figures.
        self.shares = {
            key: one.portions.get(key, Portion(0))._replace(amount=satang)
            for key, satang in amounts.items()
            if satang is not None and (satang or one.shares.get(key) == 0 or not one.line.amount)
        }
        total = sum(share.amount for share in self.shares.values())
        self.remainder, self.excess = one.line.amount - total, max(0, abs(total) - abs(one.line.amount))
        wrong = _("Enter an amount in baht, such as 1,250,000.50.")
        self.errors = {key: wrong for key, satang in amounts.items() if satang is None}
        if self.excess:
            excess = _("The shares exceed the line by %(amount)s baht. Reduce them.", amount=format_baht(self.excess))
            self.errors[max(self.shares, key=lambda key: abs(self.shares[key].amount))] = excess

    def rows(self) -> tuple[list[Target], int]:
        """Return the filled and suggested activities, then others that fit the search, and how many more there are."""
        first = dict.fromkeys([*self.typed, *self.assigned.shares, *self.reasons])
        wanted = [folded(word) for word in self.query.split()]
        others = [one for key, one in self._targets.items() if key not in first and _has_words(one, wanted)]
        others.sort(key=lambda one: (not one.open, not one.is_planned))
        return [*(self._targets[key] for key in first), *others[:_MOST_OTHERS]], len(others[_MOST_OTHERS:])


def _has_words(target: Target, words: Sequence[str]) -> bool:
    project = target.project
    text = folded(f"{target.activity.name} {project.name} {project.code} {project.owner_name}") if words else ""
    return all(word in text for word in words)


def _satang(text: str, line_amount: int) -> int | None:
    """Return a share. Only those of a reversal are negative, with or without a typed minus sign."""
    satang = typed_money(text)
    if satang is None or satang < 0 <= line_amount:
        return None
    return -abs(satang) if line_amount < 0 else satang
