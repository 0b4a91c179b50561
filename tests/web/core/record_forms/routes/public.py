"""The routes of the citizens' site, and the demo's clock."""

from tests.web.core.record_forms.routes import ADDS, READS, NoOverwrite, OwnVersion

ROUTES = {
    "public.offer_support": ADDS,
    "public.send": ADDS,
    "public.open_receipt": READS,
    "public.change": NoOverwrite("Only the holder of a receipt changes its opinion, and not after the round closes."),
    "public.send_survey": ADDS,
    "public.send_invited_survey": NoOverwrite("It stores an invitee's first reply, and refuses a later one."),
    "public.answer_invitation": OwnVersion(
        "shown_reply", "test_an_invitees_older_page_saves_only_what_the_invitee_changed"
    ),
    "demo.advance": NoOverwrite("It advances the clock of a demo, and replaces no entry."),
}
