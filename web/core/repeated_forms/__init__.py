"""The one rule by which a form that arrives twice counts once, on staff pages and on the public site.

Each drawing of a page gives its forms a random `form_token`, which the browser keeps after Back. A submission is a
repeat if the same sender has saved the same token, at the same URL, with the same content. Other content is never a
repeat, and neither is equal content from a form that was opened anew.

- `fingerprints` computes the keyed digests by which a submission is recognised.
- `records` stores them in the command's own transaction, under a unique key.
- `hooks` answers a repeat before any view runs, so views need no code for it.

The recipe `docs/recipes/add-a-form.md` lists the answers that a repeat can get.
"""
