"""The draft that was put to consultation, topic by topic, and what others have said of it."""

from __future__ import annotations

from flask import Response, abort, render_template, request
from werkzeug.wrappers import Response as AnyResponse

from web.core.composition import reading
from web.core.permissions.route_guards import public
from web.core.text.plan_content import KINDS
from web.plans.attachments.images import send_image
from web.public.blueprint import KEPT_SECONDS, ROUND, blueprint, shared
from web.public.outline import outline_of
from web.public.paging import paged
from web.public.topics import chosen_topic
from workflows.participation.opinions import public_queries as seen
from workflows.participation.opinions.process.unanswered_check import tally
from workflows.plans.content.objects.issue_numbers import label_of


@blueprint.get(f"{ROUND}/draft")
@public
def draft(unit: str, cycle: str, number: int) -> Response:
    """Show the topics of a draft; or one of them, one object, or what a search finds."""
    with reading() as read:
        heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
        content = seen.find_draft(read.session, heard)
        topic = chosen_topic(read.session, content) if content else None
        if topic is None:
            books, outline = seen.draft_books(read.session, heard), content and outline_of(read.session, content)
            return shared(render_template("public/draft.html", heard=heard, outline=outline, books=books))
        page = paged(topic.entries, lambda one: len(one.said))
        said = seen.spoken_of(read.session, heard, {one.uid for one in page.rows})
        return shared(render_template("public/topic.html", heard=heard, topic=topic, page=page, said=said, kinds=KINDS))


@blueprint.get(f"{ROUND}/images/<sha256>")
@public
def image(unit: str, cycle: str, number: int, sha256: str) -> AnyResponse:
    """Serve an image of the edition that a round has put before the public."""
    with reading() as read:
        heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
        if not seen.shows_image(read.session, heard, sha256):
            abort(404)
    return send_image(sha256, f"public, max-age={KEPT_SECONDS}")


@blueprint.get(f"{ROUND}/opinions")
@public
def opinions(unit: str, cycle: str, number: int) -> Response:
    """Count what came in, and show the texts that a person has released: all, or those about one object."""
    with reading() as read:
        heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
        content, about = seen.find_draft(read.session, heard), request.args.get("about")
        names = {uid: label_of(content, item) for uid, item in content.items.items()} if content else {}
        if about and about not in names:
            abort(404)
        lengths = seen.released_lengths(read.session, heard, about=about)
        page = paged(list(lengths), lambda one: lengths[one])
        told = {"totals": tally(read.session, heard), "texts": seen.released(read.session, page.rows)}
        return shared(render_template("public/opinions.html", heard=heard, page=page, names=names, about=about, **told))
