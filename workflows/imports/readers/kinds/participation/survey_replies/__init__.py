"""Reads the replies to a survey, as an online form exports them or a person types them from paper."""
