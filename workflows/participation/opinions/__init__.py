"""The register of opinions on a draft plan, from their submission to the publication of their answers.

A group's answer is copied to each of its opinions, because older diagrams, and the check that every opinion is
answered, read it there.
"""
