"""The wording that the preview of an open-data release and its public page share."""

from __future__ import annotations

from collections.abc import Hashable, Iterable

from flask_babel import gettext as _

from saanphaen.web.data.labels import number_text, reason_label, status_label
from saanphaen.workflows.data.releases.description import ReleaseDescription
from saanphaen.workflows.data.releases.models import Release
from saanphaen.workflows.data.releases.queries import PublicValue
from saanphaen.workflows.data.releases.suppression import HIDDEN
from saanphaen.workflows.data.states import Status


def value_note(value: PublicValue) -> str:
    """Return why there is no number, or that the number is not final."""
    if value.number is None:
        return str(_("Hidden for privacy")) if value.status == HIDDEN else reason_label(value.status)
    return "" if value.status == Status.FINAL else status_label(value.status)


def value_text(value: PublicValue) -> str:
    """Return a number with its note, or only the note."""
    note = value_note(value)
    return note if value.number is None else number_text(value.number) + (f" ({note})" if note else "")


def facts(description: ReleaseDescription) -> list[tuple[str, str]]:
    """Return the labels and texts of a description, apart from its title, notes, sources and licence."""
    fields = description.catalog_fields()
    pairs = (
        (_("Unit of measure"), description.unit),
        (_("How it is measured"), description.method),
        (_("Contact for this data"), f"{description.maintainer} · {description.terms.contact_email}"),
        (_("Update frequency"), fields["update_frequency_unit"]),
        (_("Smallest area"), fields["geo_coverage"]),
        (_("Purpose of the data"), description.terms.objective),
        (_("Keywords"), ", ".join(description.terms.tags)),
    )
    return [pair for pair in pairs if pair[1]]


def release_dependents(releases: Iterable[Release]) -> dict[Hashable, str]:
    """Return `Entry.dependents` for numbers that these releases may show."""
    return {
        release.id: _(
            "The open data “%(name)s” shows these numbers, and leaves the public site with them. Release it again "
            "afterwards.",
            name=release.title,
        )
        for release in releases
    }
