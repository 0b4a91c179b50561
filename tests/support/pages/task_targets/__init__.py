"""Reaches every shipped task in the demo, and measures its page.

The demo is loaded on a fixed date, with last year's plans. The run continues through returns, a postponement, a
rejection, the editor's ready pieces and later cycles. Chromium opens each task unclaimed, in Thai, as a person who may
do it. Heights include the demo toolbar and the footer.

Each kind of task is measured once, and the size of a decision every time it occurs. The national meetings have at most
two plans on their agenda here, and their pages grow with each further plan.
"""
