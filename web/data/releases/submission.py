"""Turns a submitted open-data form into previews, and releases the statistics once they are confirmed.

The preview page sends the form's inputs (named "v:<field>") again as hidden fields. It adds "seen" with the hash of
each preview, so that only data which the user saw is published.
"""

from __future__ import annotations

from dataclasses import asdict, replace
from typing import Any

from flask import render_template
from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.confirm_effects import sent_again
from saanphaen.web.core.forms.confirmations import confirm_count
from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.data.releases import labels
from saanphaen.web.data.releases.forms import TermsForm
from saanphaen.workflows.data.errors import InvalidField, MeasureExists
from saanphaen.workflows.data.measures import name_key
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.releases.description import ReleaseTerms
from saanphaen.workflows.data.releases.errors import NothingToRelease, ReleaseTooLarge, RowsAreIndividuals
from saanphaen.workflows.data.releases.kept_preview import KeptPreview
from saanphaen.workflows.data.releases.preview import ReleasePreview
from saanphaen.workflows.data.releases.proposals import ProposedRelease, propose_release, release_all


class MeasureSubmission:
    """The measures of one form. Of all but the first, only one page of values is kept in memory."""

    def __init__(self, form: TermsForm) -> None:
        self._form = form
        self._pages = {f"page{suffix}": number for suffix, number in form.preview_pages.items()}
        self._proposals: dict[tuple[str, str], ProposedRelease] = {}
        self._previews: list[tuple[ReleasePreview, Page]] = []
        self._hidden_fields = {"seen": ""}
        self._kept: KeptPreview | None = None

    def add(self, read: Reading, measure: Measure, defaults: ReleaseTerms, suffix: str = "") -> None:
        """Preview the measure whose fields end in `suffix`, or mark the reason for a refusal in the form."""
        typed: dict[str, Any] = dict(self._form.values)
        terms = ReleaseTerms(**{key: typed.get(key + suffix, value) for key, value in asdict(defaults).items()})
        field = f"name{suffix}"
        try:
            proposal, preview = propose_release(
                read.session, measure, typed[field], typed.get(f"unit{suffix}", ""), terms
            )
        except (InvalidField, MeasureExists, NothingToRelease, ReleaseTooLarge, RowsAreIndividuals) as error:
            self._form.add_error(field, f"{measure.name}: {user_message(error)}")
            return
        keeps_name = (proposal.name, proposal.unit) == (measure.name, measure.unit)
        if self._form.preview_hashes and keeps_name and not self._proposals:
            self._kept = KeptPreview(read.session, measure, proposal.terms, preview, read.now)
        identity = (measure.catalogue, name_key(proposal.name, proposal.unit))
        if self._proposals.setdefault(identity, proposal) != proposal:
            self._form.add_error(field, user_message(MeasureExists))
        page = offset_page(f"page{suffix}", len(preview.values), values=self._pages)
        self._previews.append((replace(preview, values=page.slice(preview.values)), page))
        # The confirmation carries the derived terms, so that sending it twice gives the same release.
        self._hidden_fields |= {
            page.parameter: "",
            f"v:hide_small{suffix}": "true" if proposal.terms.hide_small else "",
        }
        self._hidden_fields |= {
            f"v:{key}": getattr(proposal.terms, key) for key in ("notes", "keywords") if key in typed
        }

    def preview_page(self, action: str) -> str:
        """Render the preview of the data that will become public."""
        preview_hashes = " ".join(preview.sha256 for preview, _page in self._previews)
        context = {
            "previews": self._previews,
            "seen": preview_hashes,
            "sent": sent_again(self._hidden_fields),
            "action": action,
            "turned_pages": self._pages,
        }
        return render_template("data/releases/preview.html", words=labels, **context)

    def release(self) -> bool:
        """Release the confirmed measures. If that is refused, return False, and the form shows the reason."""
        proposals = list(self._proposals.values())
        preview_hashes = self._form.preview_hashes.split()
        if not (saved := self._form.submit(lambda uow: release_all(uow, proposals, preview_hashes, self._kept))):
            return False
        confirm_count(saved.result, len(proposals), _("The data is released."))
        return True
