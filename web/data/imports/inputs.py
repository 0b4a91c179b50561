"""The inputs of the pages that preview and apply statistical tables."""

from __future__ import annotations

from saanphaen.web.core.inputs import Action, Button, ByKey, Code, Many, Parameter, Query
from saanphaen.web.imports.sheet_fields import CHOICE_FIELD_PREFIX
from saanphaen.workflows.core.thai import tidy


class FilesQuery(Query):
    """The imports that the overview lists."""

    ids = Many(int, name="id")


class FilesAction(Action):
    """The revision of each ticked file, by the id of its import."""

    revisions = ByKey("file-")


class PreviewAction(Action):
    """The corrections and buttons of a preview. An option that the page did not offer is None."""

    fingerprint = Code(name="seen")
    accepts_jumps = Button(name="confirmed")
    corrections = ByKey(CHOICE_FIELD_PREFIX)
    source = Parameter(tidy)
    measure = Parameter(tidy)
    value_unit = Parameter(tidy)  # `unit` already names the catalogue.

    def options(self) -> dict[str, str]:
        """Return the import options that were sent."""
        options = {"source": self.source, "measure": self.measure, "unit": self.value_unit}
        return {name: text for name, text in options.items() if text is not None}
