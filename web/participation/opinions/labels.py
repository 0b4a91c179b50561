"""The labels for the codes of the opinion register."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.labels import GROUNDS

STAGES: Final = {"read": _l("Read opinions"), "answer": _l("Write answers"), "publish": _l("Publish results")}
STATES: Final = {
    "in": _l("added to the register"),
    "held": _l("held for review"),
    "withheld": _l("withheld with a reason"),
    "withdrawn": _l("withdrawn by its sender"),
    "next": _l("waiting for the next round"),
}
TOPIC_ACTIONS: Final = {
    "sorted": _l("added opinions to it"),
    "renamed": _l("renamed it"),
    "merged": _l("merged a topic into it"),
    "given": _l("assigned it to an office"),
    "taken_back": _l("withdrew its assignment to an office"),
    "effect_named": _l("Record the effects"),
    "effect_dropped": _l("Remove this effect"),
    "loss_explained": _l("explained why a promised change was not kept"),
    "struck": _l("Redact personal data"),
    "phones_confirmed": _l("Confirm the office's numbers"),
    "corrected": _l("corrected the published answer"),
    "moved_out": _l("moved opinions to another topic"),
    "moved_in": _l("moved opinions here from another topic"),
    "replied": _l("recorded the office's reply"),
}
"""The labels of the actions on a topic, other than answering it."""
MODERATION_ACTIONS: Final = {
    "let_in": _l("Admit"),
    **{f"withheld_{ground}": STATES["withheld"] for ground in GROUNDS},
    "released": _l("Show on the site"),
    "not_shown": _l("Do not show it"),
}
QUEUES: Final = {
    "held": _l("Held for review"),
    "withheld": _l("Withheld opinions"),
    "in": _l("Admitted opinions"),
    "threats": _l("Threats kept as evidence"),
}
# The reasons for which an opinion is held for moderation.
DOUBTS: Final = {
    "no_form": _l("not sent from our form"),
    "no_work": _l("browser check not completed"),
    "replayed": _l("form was reused"),
    "network": _l("many from one network"),
    "same_text": _l("repeated identical text"),
    "corrected": _l("corrected after it was withheld"),
    "id_number": _l("has an ID number"),
    "phone": _l("has a telephone number"),
    "email": _l("has an email address"),
    "link": _l("has a link"),
    "line_id": _l("has a LINE id"),
    "plate": _l("may have a number plate"),
    "address": _l("has a house number"),
    "name": _l("may name somebody"),
    "threat": _l("may be a threat"),
}
# The tabs of the page on which texts are released to the public.
RELEASES: Final = {"unread": _l("Texts to read"), "shown": _l("Published texts"), "hidden": _l("Texts not shown")}
NOT_RELEASED: Final = {
    "changed": _l("Its sender or a colleague has changed it in the meantime. Read it again. You had:"),
    "number": _l("Telephone and ID numbers cannot be published. Remove the number."),
    "long": _l("The public text is longer than 10,000 characters. Shorten it."),
    "empty": _l("The public text is empty. Enter it, or choose not to show it."),
    "undecided": _l("You have changed the text. Choose whether to show it."),
}
