"""Builds the site of the manual: the hooks of mkdocs, and the generators of the reference."""
