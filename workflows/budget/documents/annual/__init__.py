"""The documents of an annual action plan: its ranked lists, project briefs and book."""
