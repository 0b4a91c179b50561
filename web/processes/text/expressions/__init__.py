"""Converts conditions and other diagram expressions to and from form fields, and lists the values they can use."""
