"""The argument that selects one of a plan's consultation rounds."""

from __future__ import annotations

from saanphaen.web.core.inputs import Parameter, Query


class RoundQuery(Query):
    """The number of the round."""

    number = Parameter(int, name="round")
