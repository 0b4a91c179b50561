"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    NOBODY,
    PLANNERS,
    PLANS,
    SEES,
    WORKING_COPY_LINES,
    Answer,
    Line,
    Route,
    Thing,
    line,
    under,
    written_lines,
)


def _written(answer: Answer = Answer.YES) -> tuple[Line, ...]:
    """Return the lines of what a plan's writers do; an office does so only in the parts that were given to it."""
    writers = {Thing.OWN_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS}
    at_work = (Line(it, {answer: who, Answer.FORBIDDEN: SEES[it] - who}, Answer.UNKNOWN) for it, who in writers.items())
    others = written_lines(
        {Thing.FINISHED_PLAN: PLANNERS}, *(it for it in PLANS if it not in writers), ends=Answer.CONFLICT
    )
    return (*at_work, *others, line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))


_OF_READERS: Final = tuple(
    Line(one.thing, {Answer.FORBIDDEN: one.answers.get(Answer.FORBIDDEN, NOBODY)}, Answer.UNKNOWN)
    for one in WORKING_COPY_LINES
)
"""Of what the readers of a working copy do to something in it that is not there."""

_IMAGE_LINES: Final = tuple(
    line(one.thing, one.answers.get(Answer.YES, NOBODY), Answer.UNKNOWN) for one in WORKING_COPY_LINES
)

ROUTES: Final = under(
    "plans",
    Route("GET", "writing.index", _l("The workspace in which a plan is written"), WORKING_COPY_LINES),
    Route("GET", "writing.part", _l("One part of a plan that is being written"), WORKING_COPY_LINES),
    Route("GET", "writing.members", _l("Projects of the provinces"), WORKING_COPY_LINES),
    Route("GET", "writing.comments", _l("Comments on the content"), WORKING_COPY_LINES),
    Route("POST", "writing.comment", _l("Write a comment"), _OF_READERS),
    Route("POST", "writing.settle", _l("Resolve this comment"), _OF_READERS),
    Route("POST", "writing.present", _l("Who is writing where in a plan"), WORKING_COPY_LINES),
    Route("GET", "writing.changes", _l("Your own changes to the content of a plan"), _written()),
    Route("POST", "writing.undo", _l("Undo my changes"), _written()),
    Route("POST", "writing.copy_project", _l("Copy a project of a province"), _written(Answer.UNKNOWN)),
    Route("POST", "writing.save", _l("Save a part of a plan"), _written(Answer.CONFLICT)),
    Route("POST", "writing.upload_image", _l("Upload an image for a chapter"), _written(Answer.CHECKED)),
    Route("GET", "writing.image", _l("An image in a chapter"), _IMAGE_LINES),
    Route("POST", "writing.begin", _l("Start a plan with chapters, or with last year's"), _written()),
    Route("POST", "writing.add", _l("Add a part to a plan"), _written()),
    Route("GET", "writing.baseline_form", _l("Choose from the data catalogue"), WORKING_COPY_LINES),
    Route("POST", "writing.baseline", _l("Update the baseline"), _written(Answer.UNKNOWN)),
    Route("GET", "writing.live_block", _l("Chart, map or table from data"), WORKING_COPY_LINES),
    Route("POST", "writing.draft_chapters", _l("Draft the data chapter from the catalogue"), _written()),
    Route("POST", "writing.arrange", _l("Move a part of a plan"), _written(Answer.UNKNOWN)),
    Route("POST", "writing.remove", _l("Remove a part of a plan"), _written(Answer.UNKNOWN)),
    Route("POST", "writing.seen", _l("Mark a part of a plan as reviewed"), _written()),
    Route("POST", "writing.assign", _l("Give a part of a plan to an office"), _written()),
    Route("POST", "writing.take_back", _l("Recall a part of a plan from an office"), _written()),
)
