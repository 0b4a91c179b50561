"""Refills a rejected form with the user's input, and shows the error above the form and at its field.

It edits the HTML of the freshly rendered page, so that views need no code for this. Submitted values that cannot be put
back into a control are called "unplaced".
"""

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
from web.core.http.csrf_tokens import has_stale_csrf_token
from web.core.http.submitted_forms import TRANSIENT_FIELDS, SentForm, is_oversized_form, looks_typed, whole_dates
from web.core.text.typed_text import normalize_line_endings
from web.core.users.current_user import Capacity

_MACRO_TEMPLATE: Final = "refused.html"
# characters that are invalid in HTML
_UNWRITABLE: Final = re.compile("[\x00-\x08\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_CHECKABLE_TYPES: Final = frozenset({"checkbox", "radio"})
_NON_REFILLABLE_TYPES: Final = frozenset({"hidden", "submit", "button", "file", "password"})
Controls = Mapping[str, Sequence[HtmlElement]]
Entries = Mapping[str, Sequence[str]]


@dataclass(frozen=True, slots=True)
class PositionSwitch:
    """The user's other positions that may allow the denied action, and the page to open after switching."""

    positions: Sequence[Capacity]
    page: str


def refill_page(
    page: str,
    page_url: str,
    action: str,
    sent: SentForm,
    refusal: Refusal,
    *,
    position_switch: PositionSwitch | None = None,
) -> str:
    """Return the HTML of the page at `page_url`, refilled with the form that was submitted to `action`.

    Input that no longer has a field, or that would hide somebody else's saved change, is listed below the error.
    """
    root = html.document_fromstring(page, parser=html.HTMLParser(huge_tree=True))
    _resolve_relative_urls(root, page_url)
    entries: dict[str, list[str]] = defaultdict(list)
    for name, value in sent.entries:
        entries[name].append(_UNWRITABLE.sub("", normalize_line_endings(value)))
    forms = _find_forms_for_action(root, action)
    form = _pick_submitted_form(forms, entries)
    controls = _controls_by_name(form) if form is not None else {}
    unplaced = {
        name: submitted_values
        for name, submitted_values in entries.items()
        if not _refill_controls(controls.get(name, ()), submitted_values, refusal)
    }
    if entries and not (refusal.is_outdated or sent.text_was_lost):
        _uncheck_missing(controls, entries)
    field = _mark_error_field(controls, refusal)
    files = [_UNWRITABLE.sub("", normalize_line_endings(name)) for names in sent.files.values() for name in names]
    message = refusal.message if forms else refusal.message_without_form or refusal.message
    unplaced_rows = list(_describe_unplaced_values(root, controls, entries, unplaced))
    summary = _render_macro("summary", message, field, unplaced_rows, files, position_switch, sent.text_was_lost)
    if has_stale_csrf_token():  # drafts.js then saves the input that could not be saved
        summary.set("data-stale", "")
    if is_oversized_form():  # unsent.js then restores the input that the browser has kept
        summary.set("data-unread", "")
    has_editable_control = any(_is_editable(control) for group in controls.values() for control in group)
    if form is not None and has_editable_control and _reveal(form):
        form.insert(0, summary)
    else:
        root.get_element_by_id("messages").append(summary)
    if position_switch is not None:  # forms cannot be nested, so the summary's buttons refer to this one
        root.get_element_by_id("messages").append(_render_macro("other_position", position_switch))
    return str(html.tostring(root, encoding="unicode", doctype="<!DOCTYPE html>"))


def _resolve_relative_urls(root: HtmlElement, page_url: str) -> None:
    """Point relative links and forms at the original page, because the browser is now at the form's URL."""
    for link in root.iterfind(".//a[@href]"):
        if link.attrib["href"].startswith("?"):
            link.set("href", urlsplit(page_url).path + link.attrib["href"])
    for form in root.iter("form"):
        if form.get("method") != "dialog" and form.get("action", "")[:1] in {"", "#"}:
            form.set("action", page_url + form.get("action", ""))


def _find_forms_for_action(root: HtmlElement, action: str) -> list[HtmlElement]:
    """Return the forms of a page that can be submitted to a URL."""
    action_path = urlsplit(action).path

    def posts_to_action(form: HtmlElement) -> bool:
        urls = (form.get("action", ""), *(button.attrib["formaction"] for button in form.iterfind(".//*[@formaction]")))
        return form.get("method") == "post" and any(unquote(urlsplit(url).path) == action_path for url in urls)

    return [form for form in root.iter("form") if posts_to_action(form)]


def _pick_submitted_form(forms: Sequence[HtmlElement], entries: Entries) -> HtmlElement | None:
    """Return the submitted form. Among several, choose by their hidden fields, buttons and field names."""

    def likeness(form: HtmlElement) -> tuple[int, int]:
        controls = _controls_by_name(form)
        matching_values = sum(
            control.get("value", "") in entries.get(name, ())
            for name, group in controls.items()
            for control in group
            if _control_type(control) in {"hidden", "submit"}
        )
        return matching_values, -len(controls.keys() ^ entries.keys())

    if names := entries.keys() - TRANSIENT_FIELDS:  # a form that has none of the submitted fields is another form
        forms = [form for form in forms if names & _controls_by_name(form).keys()]
    ranked = sorted(((likeness(form), form) for form in forms), key=lambda scored_form: scored_form[0], reverse=True)
    is_sure = len(ranked) == 1 or (len(ranked) > 1 and ranked[0][0] != ranked[1][0])
    return ranked[0][1] if is_sure else None  # on a tie, the input could end up in the wrong form


def _controls_by_name(form: HtmlElement) -> Controls:
    controls = defaultdict(list)
    for control in form.xpath(".//*[@name][not(ancestor::template)] | //*[@name][@form=$id]", id=form.get("id", "")):
        if control.tag in {"input", "select", "textarea", "button"} and control.get("name") not in TRANSIENT_FIELDS:
            controls[control.get("name")].append(control)
    return dict(controls)


def _control_type(control: HtmlElement) -> str:
    if control.tag == "input":
        return control.get("type", "text")
    return "submit" if control.tag == "button" else str(control.tag)


def _is_editable(control: HtmlElement) -> bool:
    return _control_type(control) not in _NON_REFILLABLE_TYPES


def _refill_controls(named_controls: Sequence[HtmlElement], submitted_values: Sequence[str], refusal: Refusal) -> bool:
    """Write the values submitted under one name into its controls. Return whether all of them were placed."""
    editable_controls = [control for control in named_controls if _is_editable(control)]
    if not editable_controls:
        hidden = [control for control in named_controls if _control_type(control) == "hidden"]
        if not refusal.is_outdated and len(hidden) == len(submitted_values):
            for control, value in zip(hidden, submitted_values, strict=True):
                # keep the original version, so that others' changes are still detected
                control.set("value", value)
        return bool(named_controls)
    current_values = _read_values(editable_controls)
    if not refusal.is_outdated or not current_values:
        _write_values(editable_controls, submitted_values)
        current_values = _read_values(editable_controls)
        if current_values and _control_type(editable_controls[0]) in {"textarea", "text"}:
            _reveal(editable_controls[0])
    return all(value in current_values for value in submitted_values if value)


def _read_values(editable_controls: Sequence[HtmlElement]) -> list[str]:
    values = []
    for control in editable_controls:
        if control.tag == "select":
            values += [option.get("value", "") for option in control.iterfind(".//option[@selected]")]
        elif control.tag == "textarea":
            values.append((control.text or "").removeprefix("\n"))
        elif _control_type(control) not in _CHECKABLE_TYPES:
            values.append(control.get("value", ""))
        elif "checked" in control.attrib:
            values.append(control.get("value", "on"))
    return [value for value in values if value]


def _write_values(editable_controls: Sequence[HtmlElement], submitted_values: Sequence[str]) -> None:
    texts = iter(submitted_values)
    for control in editable_controls:
        if _control_type(control) in _CHECKABLE_TYPES:
            _toggle_attribute(control, "checked", on=control.get("value", "on") in submitted_values)
        elif control.tag == "select":
            chosen = submitted_values if "multiple" in control.attrib else [next(texts, "")]
            for option in control.iter("option"):
                _toggle_attribute(option, "selected", on=option.get("value", "") in chosen)
        elif control.tag == "textarea":
            control.text = f"\n{next(texts, '')}"  # browsers drop the first line end
        else:
            control.set("value", next(texts, ""))


def _toggle_attribute(element: HtmlElement, name: str, *, on: bool) -> None:
    if on:
        element.set(name, name)
    elif name in element.attrib:
        del element.attrib[name]


def _uncheck_missing(controls: Controls, entries: Entries) -> None:
    """Uncheck the boxes that the user cleared. Browsers submit nothing for an unchecked box."""
    for name, named_controls in controls.items():
        for control in named_controls if name not in entries else ():
            if _control_type(control) == "checkbox" and "disabled" not in control.attrib:
                _toggle_attribute(control, "checked", on=False)


def _mark_error_field(controls: Controls, refusal: Refusal) -> str:
    """Show the error at its field and return the field's ID, or an empty string if there is no such field."""
    # Schema-based inputs are named `v:<field key>`, with a suffix such as `:day` for a part of the field.
    fields = {
        name.removeprefix("v:").partition(":")[0]: named_controls[0]
        for name, named_controls in reversed(list(controls.items()))
    }
    control = next((fields[key] for key in refusal.fields if key in fields and _is_editable(fields[key])), None)
    if control is None:
        return ""
    html_id = control.get("id") or "refused-field"
    control.set("id", html_id)
    control.set("aria-invalid", "true")
    control.set("aria-describedby", f"{control.get('aria-describedby', '')} refused-error".strip())
    field_wrapper = next((ancestor for ancestor in control.iterancestors() if "field" in ancestor.classes), None)
    if field_wrapper is not None:
        field_wrapper.classes.add("has-error")
    wrapper_child = next(
        (
            ancestor
            for ancestor in control.iterancestors()
            if field_wrapper is not None and ancestor.getparent() is field_wrapper
        ),
        control,
    )
    wrapper_child.addprevious(_render_macro("at_field", refusal.message))
    _reveal(control)
    return html_id


def _reveal(element: HtmlElement) -> bool:
    """Open the `details` and `dialog` elements around an element, and return whether it is then visible."""
    ancestors = [element, *element.iterancestors()]
    for ancestor in ancestors:
        if ancestor.tag in {"details", "dialog"}:
            ancestor.set("open" if ancestor.tag == "details" else "data-open", "")
    return not any("hidden" in ancestor.attrib for ancestor in ancestors)


def _describe_unplaced_values(
    root: HtmlElement, controls: Controls, entries: Entries, unplaced: Entries
) -> Iterator[tuple[str, str]]:
    """Yield the label and text of each unplaced value. For a removed field, only typed text is included."""
    labels = {
        label_element.get("for"): " ".join(label_element.text_content().split())
        for label_element in root.iterfind(".//label[@for]")
    }
    dates = whole_dates({name: submitted_values[-1] for name, submitted_values in entries.items()})
    # A date is submitted in several parts, but listed once as a whole.
    days = {name.rpartition(":")[0]: dates[name] for name in unplaced if dates.get(name)}
    yield from (("", day) for day in days.values())
    for name, submitted_values in unplaced.items():
        named_controls = controls.get(name, ())
        options = {
            option.get("value"): option.text_content()
            for control in named_controls
            for option in control.iter("option")
        }
        options |= {
            control.get("value"): labels.get(control.get("id"), "")
            for control in named_controls
            if _control_type(control) in _CHECKABLE_TYPES
        }
        label = (
            labels.get(named_controls[0].get("id"), "")
            if named_controls and _control_type(named_controls[0]) not in _CHECKABLE_TYPES
            else ""
        )
        for value in submitted_values if name not in dates else ():
            if value and (looks_typed(name, value) or (named_controls and not options) or value in options):
                yield label, options.get(value) or value


def _render_macro(macro: str, *values: object) -> HtmlElement:
    markup = str(get_template_attribute(_MACRO_TEMPLATE, macro)(*values)).strip()
    return html.fragment_fromstring(markup, parser=html.HTMLParser(huge_tree=True))
