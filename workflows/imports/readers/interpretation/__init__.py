"""The interpretation of a file: the choices that turn its cells into rows, and the evidence for each.

`pipeline.search` settles a choice if the file's counts and totals confirm one option and contradict the others. It asks
instead if that option would read skipped cells, contradict a stated unit, or rest on running numbers alone. A choice
without effect is a finding and not an error, because one correction can outdate another.

To add a choice, add its `Aspect`, list its values in `pipeline.validation`, and give it a label and a question in
`web/core/text/imports/`. The preview and `--choose` then offer it. Document it in docs/imports/file-formats.md.
"""
