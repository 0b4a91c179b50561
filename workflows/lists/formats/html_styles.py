"""The part of CSS that hides, strikes out or raises the text of a web page."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from workflows.lists.formats.formatting import PLAIN, WHITE, Font

_COMMENT: Final = re.compile(r"/\*.*?(?:\*/|\Z)|<!--|-->|@(?:charset|import)[^;]*;?", re.DOTALL)
_BRACE: Final = re.compile(r"([{}])")
_SELECTOR: Final = re.compile(r"(?>(?:(?:html|body|table|tbody|tr|td)[\s>]++)*)(\w*+(?:[.#][\w-]++)?)")
_ZERO: Final = re.compile(r"0+(?:\.0+)?(?:px|pt|em|rem|%|in|cm)?")
_WHITES: Final = ("white", "#fff", "ffffff", "rgb(255,255,255)")
_DEFAULTS: Final[Mapping[str, Mapping[str, str]]] = {
    **{tag: {"text-decoration": "line-through"} for tag in ("s", "strike", "del")},
    "sup": {"vertical-align": "super"},
    # Exports use these classes without including the style sheet that defines them.
    **{name: {"display": "none"} for name in (".sr-only", ".visually-hidden", ".sortkey", ".msocomanch", ".msocomtxt")},
}
_ATTRIBUTES: Final = {
    "color": "color",
    "bgcolor": "background",
    "background": "background",
    "height": "height",
    "width": "width",
}
_ALIASES: Final = {
    "background-color": "background",
    "background-image": "background",
    "text-decoration-line": "text-decoration",
}
_USED: Final = frozenset(
    {*_ALIASES, *_ALIASES.values(), *_ATTRIBUTES.values()}
    | {"display", "visibility", "mso-hide", "opacity", "font-size", "vertical-align", "text-line-through"}
)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Look:
    """How an element looks, including what it inherits."""

    font: Font = PLAIN
    is_collapsed: bool = False
    """The element itself takes no space. Hidden rows and columns are not invisible text: they have their own rules."""
    is_in_hidden: bool = False
    is_blanked: bool = False
    has_no_size: bool = False
    colour: str = ""
    background: str = WHITE


class StyleSheet:
    """Rules whose selectors name a tag, a class or an ID."""

    def __init__(self) -> None:
        self.knows_backgrounds = True
        """False if a rule that is not understood might put white text on a dark background."""
        self._rules = {selector: dict(rule) for selector, rule in _DEFAULTS.items()}
        self._cached_look = lru_cache(maxsize=1024)(self._look)

    def add(self, css: str) -> None:
        """Add the content of a `<style>` element. Rules within `@media` are ignored."""
        self._cached_look.cache_clear()
        pieces = _BRACE.split(_COMMENT.sub("", css).lower())
        selectors: list[str] = []
        for text, brace in zip(pieces[::2], pieces[1::2], strict=False):
            if brace == "{":
                selectors.append(text)
            elif selectors:
                rule = _declarations(text)
                for selector in selectors.pop().split(","):
                    if not selectors and (found := _SELECTOR.fullmatch(selector.strip())):
                        self._rules.setdefault(found[1], {}).update(rule)
                    elif "background" in rule and ":hover" not in selector:
                        self.knows_backgrounds = False

    def look(self, tag: str, attributes: Mapping[str, str], parent: Look) -> Look:
        """Return the look of an element."""
        return self._cached_look(tag, tuple(attributes.items()) if attributes else (), parent)

    def _look(self, tag: str, attributes: tuple[tuple[str, str], ...], parent: Look) -> Look:
        rule = self._rule(tag, dict(attributes))
        if not rule and not parent.is_collapsed:
            return parent
        is_collapsed = (
            rule.get("display") == "none"
            or rule.get("mso-hide") in ("all", "screen")
            or rule.get("visibility") == "collapse"
            or _is_zero(rule.get({"tr": "height", "col": "width"}.get(tag, "opacity")))
        )
        is_in_hidden = parent.is_in_hidden or (is_collapsed and tag not in ("tr", "col", "colgroup", "body", "html"))
        is_blanked = rule["visibility"] == "hidden" if "visibility" in rule else parent.is_blanked
        has_no_size = _is_zero(rule["font-size"]) if "font-size" in rule else parent.has_no_size
        colour = rule.get("color", parent.colour)
        background = rule.get("background", "none")
        background = parent.background if background in ("none", "transparent") else background
        blends_in = colour == "transparent" or (colour == background and self.knows_backgrounds)
        font = Font(
            is_struck=parent.font.is_struck
            or "line-through" in rule.get("text-decoration", "")
            or rule.get("text-line-through", "none") != "none",
            is_superscript=parent.font.is_superscript or rule.get("vertical-align") == "super",
            is_invisible=is_in_hidden or is_blanked or has_no_size or blends_in,
        )
        return Look(
            font=PLAIN if font == PLAIN else font,
            is_collapsed=is_collapsed,
            is_in_hidden=is_in_hidden,
            is_blanked=is_blanked,
            has_no_size=has_no_size,
            colour=colour,
            background=background,
        )

    def _rule(self, tag: str, attributes: Mapping[str, str]) -> dict[str, str]:
        rule = {name: _value(attributes[key]) for key, name in _ATTRIBUTES.items() if key in attributes}
        if "hidden" in attributes:
            rule["display"] = "none"
        classes = [f".{name}" for name in attributes.get("class", "").lower().split()]
        identifier = f"#{attributes.get('id', '').lower()}"
        for selector in (tag, *classes, *(tag + name for name in classes), identifier, tag + identifier):
            rule.update(self._rules.get(selector, ()))
        return rule | _declarations(attributes.get("style", ""))


def _declarations(text: str) -> dict[str, str]:
    pairs = ((name.strip(), value) for name, _, value in (one.partition(":") for one in text.lower().split(";")))
    return {_ALIASES.get(name, name): _value(value) for name, value in pairs if name in _USED}


def _value(text: str) -> str:
    value = "".join(text.lower().split()).removesuffix("!important")
    return WHITE if value in _WHITES else value


def _is_zero(value: str | None) -> bool:
    return value is not None and _ZERO.fullmatch(value) is not None
