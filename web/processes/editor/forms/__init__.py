"""The forms of a draft: made and changed field by field, beside them the page that people will get."""
