"""Keeps an indicator from citing a source for a number that the source did not publish.

An indicator can link to a measure, which is a statistic in the data catalogue, and cite one of its values as the
baseline.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.values import Baseline, Citation

CITATION_FIELD: Final = "measure"
"""The field of the findings about a cited baseline."""


def baseline_from(citation: Citation) -> Baseline:
    """Return the baseline that a catalogue value gives."""
    year = int(citation.period[:4])
    return Baseline(value=citation.value, year=year, provisional=citation.provisional, citation=citation)


def without_stale_citation(body: Indicator) -> Indicator:
    """Return an edited indicator without the links that the edit made untrue.

    Another unit or area ends the link to the measure. Another number, year or status ends only the citation. The source
    that came with a citation is removed with it, as are the reasons for keeping its value.
    """
    if (link := body.measure) and ((link.unit and tidy(body.unit) != tidy(link.unit)) or body.area != link.area):
        body = replace(body, measure=None)
    cited = body.citation
    if body.baseline is None or cited is None:
        return body
    if body.measure and body.measure.series == cited.series and body.baseline == baseline_from(cited):
        return body
    return without_source(replace(body, baseline=replace(body.baseline, citation=None)), cited)


def without_source(body: Indicator, cited: Citation) -> Indicator:
    """Return an indicator without the source of its former citation. A source that a writer typed stays."""
    return without_reasons(replace(body, source="") if tidy(body.source) == tidy(cited.source) else body)


def without_reasons(body: Indicator) -> Indicator:
    """Return an indicator without the reasons that were given for keeping its cited baseline."""
    return replace(body, answers=tuple(answer for answer in body.answers if answer.field != CITATION_FIELD))
