"""The public pages that show a draft plan under consultation, and the opinions on it.

Only texts that a moderator has released are shown. An object is a part of the plan, such as a project, and a book is a
plan that was uploaded as a file. Templates get the consultation round as `heard`.
"""

from __future__ import annotations

from flask import Response, abort, render_template
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response as AnyResponse

from saanphaen.web.core.composition import reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.text.plan_content import KINDS
from saanphaen.web.public.blueprint import ROUND_PATH, blueprint, cacheable_response
from saanphaen.web.public.outline import outline_of
from saanphaen.web.public.paging import ListQuery, paginate_by_length
from saanphaen.web.public.pictures import picture_response
from saanphaen.web.public.topics import TopicQuery, chosen_topic
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.participation.opinions.process.unanswered_check import tally_opinions
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.publication.rule import private_pictures_of


@blueprint.get(f"{ROUND_PATH}/draft")
@public
@describe_route(_l("Read the draft of the plan"), expect.PUBLIC_PLAN)
def draft(unit: str, cycle: str, number: int) -> Response:
    """Show a draft's list of topics, one topic, one object or the results of a search."""
    with reading() as read:
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        content = public_queries.find_draft(read.session, round_)
        topic = chosen_topic(read.session, content) if content else None
        if topic is None:
            books = public_queries.draft_books(read.session, round_)
            outline = content and outline_of(read.session, content)
            return cacheable_response(render_template("public/draft.html", heard=round_, outline=outline, books=books))
        page = paginate_by_length(topic.entries, lambda entry: len(entry.all_text))
        commented_uids = public_queries.uids_with_opinions(read.session, round_, {entry.uid for entry in page.rows})
        return cacheable_response(
            render_template(
                "public/topic.html",
                heard=round_,
                topic=topic,
                filters=TopicQuery(),
                page=page,
                commented_uids=commented_uids,
                kinds=KINDS,
                private_pictures=private_pictures_of(
                    read.session, round_.document, public_queries.shown_edition(round_)
                ),
            )
        )


@blueprint.get(f"{ROUND_PATH}/images/<sha256>")
@public
@describe_route(_l("An image in a chapter"), expect.PUBLIC_PLAN.not_found)
def image(unit: str, cycle: str, number: int, sha256: str) -> AnyResponse:
    """Serve an image of the edition under consultation."""
    with reading() as read:
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        return picture_response(read, round_.document, public_queries.shown_edition(round_), sha256)


@blueprint.get(f"{ROUND_PATH}/opinions")
@public
@describe_route(_l("Read what others have said"), expect.PUBLIC_PLAN)
def opinions(unit: str, cycle: str, number: int) -> Response:
    """Show the numbers of opinions and the released texts, optionally only those about one object."""
    with reading() as read:
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        content = public_queries.find_draft(read.session, round_)
        about = ListQuery().about or None
        names = {uid: item_label(content, item) for uid, item in content.items.items()} if content else {}
        if about and about not in names:
            abort(404)
        lengths = public_queries.released_lengths(read.session, round_, about=about)
        page = paginate_by_length(list(lengths), lambda opinion_id: lengths[opinion_id])
        context = {
            "totals": tally_opinions(read.session, round_),
            "texts": public_queries.released_opinions(read.session, page.rows),
        }
        return cacheable_response(
            render_template("public/opinions.html", heard=round_, page=page, names=names, about=about, **context)
        )
