"""English translations of names that are stored in Thai: steps, form fields, places and holidays.

When you add or change a Thai text in a shipped diagram or form, add a row to `processes.csv`. Keep the old row, because
running plans may still use the old text.

`patterns.csv` translates generated names, and `subjects.csv` the generated subjects of cases. In a pattern, `{name}`
matches a name that has a shipped translation, `{word}` matches such a name without spaces, and both are translated.
`{number}` and `{text}` are copied unchanged. Add a digit, as in `{number2}`, to use a placeholder twice.

Templates show a stored name with the filter `translated`. Never apply it to typed text or to a submitted value.
"""
