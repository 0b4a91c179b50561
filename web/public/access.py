"""The access table of the public site, which states the expected response at each route.

Everybody gets the same response. `UNKNOWN` as a response is 404, and `CHECKED` means that the input is invalid.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    EVERYBODY,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)

_UNKNOWN: Final = line(AccessTarget.UNKNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN)
_OPEN: Final = (line(AccessTarget.OWN_PLAN, EVERYBODY, ExpectedResponse.UNKNOWN), _UNKNOWN)
# Pages that respond with 404 until their content is published.
_NOT_YET: Final = (
    line(AccessTarget.OWN_PLAN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN),
    _UNKNOWN,
)
_BY_CODE: Final = (line(AccessTarget.KNOWN, EVERYBODY, ExpectedResponse.UNKNOWN), _UNKNOWN)

ROUTES: Final = under_heading(
    "everybody",
    Route("GET", "public.index", _l("Choose your province"), page_lines(EVERYBODY)),
    Route("GET", "public.status", _l("How far the plan has come"), _OPEN),
    Route("GET", "public.year", _l("Other rounds and years"), _OPEN),
    Route("GET", "public.hearing", _l("Public consultation"), _OPEN),
    Route("GET", "public.say", _l("Have your say on the draft"), _OPEN),
    Route("POST", "public.send", _l("Send my opinion"), _OPEN),
    Route("GET", "public.guide", _l("User guide"), page_lines(EVERYBODY)),
    Route("GET", "public.privacy", _l("How we use your data"), page_lines(EVERYBODY)),
    Route("GET", "public.find_receipt", _l("Look up your answer with your receipt code"), page_lines(EVERYBODY)),
    Route(
        "POST", "public.open_receipt", _l("Open the receipt"), page_lines(EVERYBODY, answer=ExpectedResponse.CHECKED)
    ),
    Route("GET", "public.receipt", _l("Receipt for your opinion"), _BY_CODE),
    Route("POST", "public.change", _l("Correct or withdraw an opinion by its receipt"), _BY_CODE),
    Route("GET", "public.invitation", _l("Your invitation to the consultation"), _BY_CODE),
    Route(
        "POST",
        "public.answer_invitation",
        _l("Send my reply"),
        (
            line(AccessTarget.KNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.CHECKED),
            _UNKNOWN,
        ),
    ),
    Route("GET", "public.report", _l("What you said, what we did"), _OPEN),
    Route("GET", "public.answer", _l("One answer, once it is published"), _NOT_YET),
    Route("GET", "public.report_file", _l("The report as a file, once it is published"), _NOT_YET),
    Route("GET", "public.forum", _l("The forum"), _OPEN),
    Route("GET", "public.opinions", _l("Read what others have said"), _OPEN),
    Route("GET", "public.projects", _l("Projects of the plan"), _OPEN),
    Route("GET", "public.support", _l("Support from partners"), _OPEN),
    Route("GET", "public.support_project", _l("Offer to support this project"), _OPEN),
    Route(
        "POST",
        "public.offer_support",
        _l("Send the offer of support"),
        (
            line(AccessTarget.OWN_PLAN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.CHECKED),
            _UNKNOWN,
        ),
    ),
    Route("GET", "public.notice", _l("Link and poster"), _OPEN),
    Route(
        "GET",
        "public.book",
        _l("Download the whole book"),
        (
            line(AccessTarget.FINISHED_PLAN, EVERYBODY, ExpectedResponse.UNKNOWN),
            line(
                AccessTarget.OWN_PLAN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN
            ),  # of its working copy
            _UNKNOWN,
        ),
    ),
    Route("GET", "public.datasets", _l("Open data"), page_lines(EVERYBODY)),
    Route("GET", "public.dataset", _l("Read released data"), _BY_CODE),
    Route("GET", "public.dataset_csv", _l("Download for Excel (CSV)"), _BY_CODE),
    Route("GET", "public.dataset_json", _l("Download released data as JSON"), _BY_CODE),
    Route("GET", "public.data_catalogue", _l("Catalogue for other systems (DCAT)"), page_lines(EVERYBODY)),
    Route("GET", "public.delivery", _l("Public progress"), _OPEN),
    Route("GET", "public.delivery_project", _l("Project"), _OPEN),
    Route("GET", "public.delivery_photo", _l("Photographs from the site"), _OPEN),
    Route("GET", "public.delivery_csv", _l("Download for Excel (CSV)"), _OPEN),
    Route("GET", "public.delivery_json", _l("Download released data as JSON"), _OPEN),
    Route("GET", "public.image", _l("An image in a chapter"), _NOT_YET),
    Route("GET", "public.read_plan", _l("Read what the plan says"), _NOT_YET),
    Route("GET", "public.plan_image", _l("An image in a chapter"), _NOT_YET),
    Route("GET", "public.generated_book", _l("Public copy of the plan book"), _NOT_YET),
    Route("GET", "public.draft", _l("Read the draft of the plan"), _OPEN),
)
