"""Puts a refused form back into its page: what was typed into its fields, the refusal above it and at its field."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final
from urllib.parse import unquote, urlsplit

from flask import get_template_attribute
from lxml import html
from lxml.html import HtmlElement

from web.core.error_pages.field_errors import Refusal
from web.core.http.csrf_tokens import is_stale
from web.core.http.submitted_forms import CARRIED, SentForm, is_unread, is_written, whole_dates
from web.core.text.typed_text import with_plain_lines
from web.core.users.current_user import Capacity

_PARTS: Final = "refused.html"
_UNWRITABLE: Final = re.compile("[\x00-\x08\x0e-\x1f\ud800-\udfff\ufffe\uffff]")  # signs that no page can hold
_TICKED: Final = frozenset({"checkbox", "radio"})
_NOT_TYPED: Final = frozenset({"hidden", "submit", "button", "file", "password"})
Controls = Mapping[str, Sequence[HtmlElement]]
Entries = Mapping[str, Sequence[str]]


@dataclass(frozen=True, slots=True)
class WayOn:
    """The person's other positions in which what was refused may be allowed, and the page to open in them."""

    positions: Sequence[Capacity]
    page: str


def refilled(
    page: str, address: str, action: str, sent: SentForm, refusal: Refusal, *, way_on: WayOn | None = None
) -> str:
    """Return the page at `address` as the answer to the form that was sent to `action`.

    What has no place in it any more, or would hide what somebody else has saved, stands under the refusal.
    """
    root = html.document_fromstring(page, parser=html.HTMLParser(huge_tree=True))
    _keep_addresses(root, address)
    entries: dict[str, list[str]] = defaultdict(list)
    for name, value in sent.entries:
        entries[name].append(_UNWRITABLE.sub("", with_plain_lines(value)))
    forms = _forms_to(root, action)
    form = _form_of(forms, entries)
    controls = _controls(form) if form is not None else {}
    left = {name: said for name, said in entries.items() if not _put(controls.get(name, ()), said, refusal)}
    if entries and not (refusal.is_outdated or sent.lacks_text):
        _untick(controls, entries)
    field = _marked(controls, refusal)
    files = [_UNWRITABLE.sub("", with_plain_lines(name)) for names in sent.files.values() for name in names]
    words = refusal.words if forms else refusal.without_form or refusal.words
    summary = _part("summary", words, field, list(_told(root, controls, entries, left)), files, way_on, sent.lacks_text)
    if is_stale():  # drafts.js saves what could not be saved
        summary.set("data-stale", "")
    if is_unread():  # unsent.js puts back what the browser has kept
        summary.set("data-unread", "")
    if form is not None and any(_is_typed(one) for same in controls.values() for one in same) and _reveal(form):
        form.insert(0, summary)
    else:
        root.get_element_by_id("messages").append(summary)
    if way_on is not None:  # forms cannot stand in forms: its buttons name it
        root.get_element_by_id("messages").append(_part("other_position", way_on))
    return str(html.tostring(root, encoding="unicode", doctype="<!DOCTYPE html>"))


def _keep_addresses(root: HtmlElement, address: str) -> None:
    """Let forms and links lead where they did: the browser stands at the address to which the form was sent."""
    for link in root.iterfind(".//a[@href]"):
        if link.attrib["href"].startswith("?"):
            link.set("href", urlsplit(address).path + link.attrib["href"])
    for form in root.iter("form"):
        if form.get("method") != "dialog" and form.get("action", "")[:1] in {"", "#"}:
            form.set("action", address + form.get("action", ""))


def _forms_to(root: HtmlElement, action: str) -> list[HtmlElement]:
    """Return the forms of a page that can be sent to an address."""
    wanted = urlsplit(action).path

    def goes_there(form: HtmlElement) -> bool:
        addresses = (form.get("action", ""), *(one.attrib["formaction"] for one in form.iterfind(".//*[@formaction]")))
        return form.get("method") == "post" and any(unquote(urlsplit(one).path) == wanted for one in addresses)

    return [form for form in root.iter("form") if goes_there(form)]


def _form_of(forms: Sequence[HtmlElement], entries: Entries) -> HtmlElement | None:
    """Return the form that was sent; of several with one address, that whose own entries were sent."""

    def likeness(form: HtmlElement) -> tuple[int, int]:
        controls = _controls(form)
        own = [(name, one) for name, same in controls.items() for one in same if _kind(one) in {"hidden", "submit"}]
        same = sum(one.get("value", "") in entries.get(name, ()) for name, one in own)
        return same, -len(controls.keys() ^ entries.keys())

    if names := entries.keys() - CARRIED:  # a form that has none of the submitted fields is another form
        forms = [form for form in forms if names & _controls(form).keys()]
    ranked = sorted(((likeness(form), form) for form in forms), key=lambda one: one[0], reverse=True)
    is_sure = len(ranked) == 1 or (len(ranked) > 1 and ranked[0][0] != ranked[1][0])
    return ranked[0][1] if is_sure else None  # never into the form of a neighbour


def _controls(form: HtmlElement) -> Controls:
    found = defaultdict(list)
    for one in form.xpath(".//*[@name][not(ancestor::template)] | //*[@name][@form=$id]", id=form.get("id", "")):
        if one.tag in {"input", "select", "textarea", "button"} and one.get("name") not in CARRIED:
            found[one.get("name")].append(one)
    return dict(found)


def _kind(control: HtmlElement) -> str:
    if control.tag == "input":
        return control.get("type", "text")
    return "submit" if control.tag == "button" else str(control.tag)


def _is_typed(control: HtmlElement) -> bool:
    return _kind(control) not in _NOT_TYPED


def _put(same: Sequence[HtmlElement], said: Sequence[str], refusal: Refusal) -> bool:
    """Put what was sent under one name into its fields; tells whether nothing typed is left over."""
    typed = [one for one in same if _is_typed(one)]
    if not typed:
        hidden = [one for one in same if _kind(one) == "hidden"]
        if not refusal.is_outdated and len(hidden) == len(said):
            for one, value in zip(hidden, said, strict=True):
                one.set("value", value)  # what the page had seen stays that, so nobody else's change passes as seen
        return bool(same)
    standing = _values(typed)
    if not refusal.is_outdated or not standing:
        _write(typed, said)
        standing = _values(typed)
        if standing and _kind(typed[0]) in {"textarea", "text"}:
            _reveal(typed[0])
    return all(value in standing for value in said if value)


def _values(typed: Sequence[HtmlElement]) -> list[str]:
    values = []
    for one in typed:
        if one.tag == "select":
            values += [option.get("value", "") for option in one.iterfind(".//option[@selected]")]
        elif one.tag == "textarea":
            values.append((one.text or "").removeprefix("\n"))
        elif _kind(one) not in _TICKED:
            values.append(one.get("value", ""))
        elif "checked" in one.attrib:
            values.append(one.get("value", "on"))
    return [value for value in values if value]


def _write(typed: Sequence[HtmlElement], said: Sequence[str]) -> None:
    texts = iter(said)
    for one in typed:
        if _kind(one) in _TICKED:
            _switch(one, "checked", on=one.get("value", "on") in said)
        elif one.tag == "select":
            chosen = said if "multiple" in one.attrib else [next(texts, "")]
            for option in one.iter("option"):
                _switch(option, "selected", on=option.get("value", "") in chosen)
        elif one.tag == "textarea":
            one.text = f"\n{next(texts, '')}"  # browsers drop the first line end
        else:
            one.set("value", next(texts, ""))


def _switch(element: HtmlElement, name: str, *, on: bool) -> None:
    if on:
        element.set(name, name)
    elif name in element.attrib:
        del element.attrib[name]


def _untick(controls: Controls, entries: Entries) -> None:
    """Take out the ticks that were taken out: a browser sends nothing of them."""
    for name, same in controls.items():
        for one in same if name not in entries else ():
            if _kind(one) == "checkbox" and "disabled" not in one.attrib:
                _switch(one, "checked", on=False)


def _marked(controls: Controls, refusal: Refusal) -> str:
    """Say a refusal at its field; returns the id of that, nothing where the form has none."""
    fields = {name.removeprefix("v:").partition(":")[0]: same[0] for name, same in reversed(list(controls.items()))}
    control = next((fields[key] for key in refusal.fields if key in fields and _is_typed(fields[key])), None)
    if control is None:
        return ""
    control.set("id", html_id := control.get("id") or "refused-field")
    control.set("aria-invalid", "true")
    control.set("aria-describedby", f"{control.get('aria-describedby', '')} refused-error".strip())
    box = next((one for one in control.iterancestors() if "field" in one.classes), None)
    if box is not None:
        box.classes.add("has-error")
    inside = next((one for one in control.iterancestors() if box is not None and one.getparent() is box), control)
    inside.addprevious(_part("at_field", refusal.words))
    _reveal(control)
    return html_id


def _reveal(element: HtmlElement) -> bool:
    """Open the folds and the dialog in which something stands; tells whether it can be seen then."""
    around = [element, *element.iterancestors()]
    for one in around:
        if one.tag in {"details", "dialog"}:
            one.set("open" if one.tag == "details" else "data-open", "")
    return not any("hidden" in one.attrib for one in around)


def _told(root: HtmlElement, controls: Controls, entries: Entries, left: Entries) -> Iterator[tuple[str, str]]:
    """Yield what is left over, each with the label of its field; of a field that is gone, what a person wrote."""
    labels = {one.get("for"): " ".join(one.text_content().split()) for one in root.iterfind(".//label[@for]")}
    dates = whole_dates({name: said[-1] for name, said in entries.items()})
    days = {name.rpartition(":")[0]: dates[name] for name in left if dates.get(name)}
    yield from (("", day) for day in days.values())
    for name, said in left.items():
        same = controls.get(name, ())
        options = {one.get("value"): one.text_content() for control in same for one in control.iter("option")}
        options |= {one.get("value"): labels.get(one.get("id"), "") for one in same if _kind(one) in _TICKED}
        label = labels.get(same[0].get("id"), "") if same and _kind(same[0]) not in _TICKED else ""
        for value in said if name not in dates else ():
            if value and (is_written(name, value) or (same and not options) or value in options):
                yield label, options.get(value) or value


def _part(macro: str, *values: object) -> HtmlElement:
    made = str(get_template_attribute(_PARTS, macro)(*values)).strip()
    return html.fragment_fromstring(made, parser=html.HTMLParser(huge_tree=True))
