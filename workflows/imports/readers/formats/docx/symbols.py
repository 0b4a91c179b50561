"""Converts the symbol fonts, form fields and equations of a Word document to Unicode text."""

from __future__ import annotations

import re
from string import ascii_letters
from typing import Final

from saanphaen.workflows.imports.readers.formats.docx.elements import XmlElement

UNKNOWN_SYMBOL: Final = "\uf000"
_PRIVATE_USE_CHARACTER: Final = re.compile("[\uf000-\uf0ff]")
_WINDOWS_CODES: Final = {
    character: code for code in range(0x80, 0xA0) for character in bytes([code]).decode("cp1252", "ignore")
}
_ONE_BYTE: Final = re.compile(f"[{''.join(_WINDOWS_CODES)}!-\xff\uf000-\uf0ff]")


def _code_table(*ranges: tuple[int, str]) -> dict[int, str]:
    """Map codes to characters. Each range gives its first code and the characters from there on."""
    return {
        code: character
        for first, characters in ((0x20, " "), *ranges)
        for code, character in enumerate(characters, first)
    }


_FONTS: Final = {
    "symbol": _code_table(
        (0x21, "!∀#∃%&∋()*+,−./0123456789:;<=>?≅"),
        (0x5B, "[∴]⊥_"),
        (0x7B, "{|}∼"),
        (0xA1, "ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…"),
        (0xC4, "⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓◊⟨®©™∑"),
        (0xF1, "⟩∫"),
        *zip(map(ord, ascii_letters), "αβχδεφγηιϕκλμνοπθρστυϖωξψζΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ", strict=True),
    ),
    "wingdings": _code_table(
        (0x28, "☎✆✉"),
        (0x45, "☜☞"),
        (0x4A, "☺"),
        (0x6C, "●○■☐☐☐☐◆◆◆❖◆☒"),
        (0x80, "⓪①②③④⑤⑥⑦⑧⑨⑩⓿❶❷❸❹❺❻❼❽❾❿"),
        (0x9E, "·•▪○○○◉◎○▪☐"),
        (0xAB, "★"),
        (0xD8, "➢"),
        (0xDF, "←→↑↓↖↗↙↘←→↑↓"),
        (0xEF, "⇦⇨⇧⇩"),
        (0xFB, "✗✓☒☑"),
    ),
    "wingdings 2": _code_table((0x2A, "☐"), (0x4F, "✗✓☒☑☒☒"), (0x69, "⓪①②③④⑤⑥⑦⑧⑨⑩"), (0x97, "•●○"), (0xA2, "■☐")),
    "wingdings 3": _code_table((0x21, "←→↑↓"), (0x70, "▲▼△▽◀▶")),
    "webdings": _code_table((0x33, "◀▶▲▼"), (0x61, "✓"), (0x63, "☐"), (0x72, "✗")),
}
_FONTS.update(dict.fromkeys(("symbolmt", "symbol mt"), _FONTS["symbol"]))
_FONTS.update(
    {name: _code_table((0x33, "✓✔✕✖✗✘"), (0x6C, "●○■☐☐☐☐▲▼◆")) for name in ("monotype sorts", "zapfdingbats")}
)
_FONTS.update({name: _code_table() for name in ("marlett", "mt extra", "ms outlook", "bookshelf symbol 7")})
_SYMBOL_FIELD: Final = re.compile(r'(?:0x([0-9a-f]{1,4})|([0-9]{1,5}))(?:.*\\f *"([^"]*)")?', re.IGNORECASE)
_OPERATORS: Final = {"den": "/", "sup": "^", "sub": "_", "lim": "_"}


def decode_symbol_font(text: str, fonts: XmlElement, *, is_thai: bool = False) -> str:
    """Return text as its font shows it, with `UNKNOWN_SYMBOL` for each symbol that has no counterpart."""
    characters = _FONTS.get((fonts.attribute("ascii") or fonts.attribute("hAnsi")).lower()) if fonts else None
    if characters is None:
        return _PRIVATE_USE_CHARACTER.sub(UNKNOWN_SYMBOL, text)
    has_thai_font = is_thai and fonts.attribute("cs").lower() not in _FONTS  # That font also shows the run's digits.
    return (_PRIVATE_USE_CHARACTER if has_thai_font else _ONE_BYTE).sub(
        lambda match: characters.get(_WINDOWS_CODES.get(match[0], ord(match[0]) % 256), UNKNOWN_SYMBOL), text
    )


def symbol_text(element: XmlElement) -> str:
    """Return an inserted symbol or emoji, or `UNKNOWN_SYMBOL`."""
    if not re.fullmatch("0*[0-9A-Fa-f]{2,5}", element.attribute("char")):
        return UNKNOWN_SYMBOL
    return _character(int(element.attribute("char"), 16), element.attribute("font"))


def field_text(instruction: str) -> str:
    """Return what Word shows for the fields that store no result: symbols, buttons and old-style equations."""
    name, _blank, rest = " ".join(instruction.split()).partition(" ")
    if name.upper() == "SYMBOL":
        match = _SYMBOL_FIELD.match(rest)
        if not match:
            return UNKNOWN_SYMBOL
        code = int(match[1], 16) if match[1] else int(match[2])
        return _character(code, match[3] or "")
    if name.upper() == "EQ":
        return re.sub(r"\\[fF] ?\(([^(),;]*)[,;]([^(),;]*)\)", r"(\1)/(\2)", rest)
    return rest.partition(" ")[2] if name.upper() in {"MACROBUTTON", "GOTOBUTTON"} else ""


def _character(code: int, font: str) -> str:
    if characters := _FONTS.get(font.lower()):
        return characters.get(code % 256, UNKNOWN_SYMBOL)
    return chr(code) if chr(code).isprintable() else UNKNOWN_SYMBOL


def form_value(data: XmlElement) -> str:
    """Return the state of a check box, or the chosen entry of a drop-down list."""
    if box := data["checkBox"]:
        return "☑" if (box["checked"] or box["default"]).is_on else "☐"
    choice = data["ddList"]
    entries = [entry.attribute() for entry in choice.find_descendants(("listEntry",))]
    return next(iter(entries[(choice["result"] or choice["default"]).number() or 0 :]), "")


def equation_text(element: XmlElement) -> str:
    """Return an equation on one line, such as `(a+b)/2`."""
    # In Office Math, `d` is a bracket, `rad` a root, `nary` a sum or integral, and `num`/`den` form a fraction.
    name = element.name
    properties = element[f"{element.name}Pr"]
    parts = [equation_text(child) for child in element.parts if child.name != "del" and not child.name.endswith("Pr")]
    text = element.text + ("; " if name in {"d", "m", "mr", "eqArr"} else "").join(parts)
    if name == "d":
        opening = properties["begChr"]
        closing = properties["endChr"]
        return f"{opening.attribute() if opening else '('}{text}{closing.attribute() if closing else ')'}"
    if name == "rad":
        return f"{''.join(parts[:-1])}√({''.join(parts[-1:])})"
    if name == "nary":
        return f"{properties['chr'].attribute() or '∫'}{''.join(parts[:-1])} {''.join(parts[-1:])}"
    if text and (name in _OPERATORS or name == "num"):
        return _OPERATORS.get(name, "") + (text if len(text) == 1 or text.isdecimal() else f"({text})")
    return text
