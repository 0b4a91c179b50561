"""The codes of a register in words, and the look of their chips."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.text.labels import GROUNDS

STATES: Final = {
    "in": _l("taken into the register"),
    "held": _l("held for a person to look at"),
    "withheld": _l("withheld with a reason"),
    "withdrawn": _l("withdrawn by its sender"),
    "next": _l("waits for the next round"),
}
TOPIC_ACTS: Final = {
    "sorted": _l("put opinions into it"),
    "renamed": _l("renamed it"),
    "merged": _l("merged a topic into it"),
    "given": _l("gave it to an office"),
    "taken_back": _l("took it back from an office"),
    "effect_named": _l("Name the effects"),
    "effect_dropped": _l("Take this effect away"),
    "struck": _l("Strike personal data"),
    "replied": _l("recorded the office's reply"),
}
"""What was done to a topic beside answering it."""
READING_ACTS: Final = {
    "let_in": _l("Let in"),
    **{f"withheld_{ground}": STATES["withheld"] for ground in GROUNDS},
    "released": _l("Show on the site"),
    "not_shown": _l("Do not show it"),
}
QUEUES: Final = {
    "held": _l("Held opinions"),
    "withheld": _l("Withheld opinions"),
    "in": _l("Opinions that are in"),
    "threats": _l("Threats kept as evidence"),
}
DOUBTS: Final = {
    "no_form": _l("not sent from our form"),
    "no_work": _l("its browser did not do the check"),
    "replayed": _l("one form was used again"),
    "network": _l("many from one network"),
    "same_text": _l("the same words many times"),
    "corrected": _l("corrected after it was withheld"),
    "id_number": _l("has an ID number"),
    "phone": _l("has a telephone number"),
    "email": _l("has an e-mail address"),
    "link": _l("has a link"),
    "line_id": _l("has a LINE id"),
    "plate": _l("may have a number plate"),
    "address": _l("has a house number"),
    "name": _l("may name somebody"),
    "threat": _l("may be a threat"),
}
RELEASES: Final = {"unread": _l("Texts to read"), "shown": _l("Texts released"), "hidden": _l("Texts not shown")}
NOT_RELEASED: Final = {
    "changed": _l("Its sender or a colleague has changed it meanwhile. Read it anew. You had:"),
    "number": _l("A telephone or ID number is never released. Take it out."),
    "long": _l("The public words are longer than 10,000 signs. Shorten them."),
    "empty": _l("The public words are empty. Write them, or choose not to show the text."),
    "undecided": _l("You have changed the words. Choose whether they are shown."),
}
