"""These modules collect the facts of official letters and print them on a unit's letterhead.

A letter is rendered when someone first opens it, from the task's audit entry and the template of that day. Completing a
task therefore never waits for a letter or fails because of one.
"""
