#!/usr/bin/env python3
"""Two minutes of soak.py."""

import soak

soak.run(minutes=2)
