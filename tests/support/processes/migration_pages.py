"""The migration page as an administrator's browser submits it."""

from __future__ import annotations

from lxml import html


def confirmation(page: str) -> dict[str, list[str]]:
    """Return what a browser sends when the administrator confirms a preview."""
    (form,) = html.fromstring(page).xpath("//form[.//input[@name='shown']]")
    fields: dict[str, list[str]] = {}
    for name, value in form.form_values():
        fields.setdefault(name, []).append(value)
    return fields | {"reason": ["มีขั้นตรวจทาน"]}
