"""Quotes, splits and assembles SQL text."""
