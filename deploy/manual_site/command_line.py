"""The reference of commands and node settings, from `--help` and `weir node --print-config`."""

import re
from collections.abc import Iterator

from manual_site.blocks import code, fenced, joined, sentence, table
from manual_site.program import weir

GROUP = re.compile(r"^(\w[\w ]*):\n((?:  .*\n)+)", re.MULTILINE)  # a title, and indented lines


def described(*command: str) -> Iterator[str]:
    text = weir(*command, "--help")
    yield f"### weir {' '.join(command)}"
    summary, usage = text.split("Usage: ", 1)
    yield sentence(summary.strip())
    yield fenced("text", usage)
    for title, group in GROUP.findall(text):
        if title == "Subcommands":
            for name in names_in(group):
                yield from described(*command, name)


def names_in(group: str) -> list[str]:
    return re.findall(r"^  (\w\S*)", group, re.MULTILINE)


def commands() -> str:
    groups = [(title, names_in(group)) for title, group in GROUP.findall(weir("--help"))]
    return joined(
        block for title, names in groups if names for block in (f"## {title}", *(block for name in names for block in described(name)))
    )


def settings() -> str:
    setting = r"^\[(\w+)\]$|^# (.*)\n# (.*), default (.*); (--\S+), (\w+)\n([\w-]+) ="
    rows, prefix = [], ""
    for section, description, value, default, option, variable, key in re.findall(setting, weir("node", "--print-config"), re.MULTILINE):
        if section:
            prefix = section + "."
        else:
            names = "<br>".join(map(code, [prefix + key, option, variable]))
            rows.append([names, code(default), f"{sentence(description)} Takes {code(value)}."])
    return table(["Key, option and variable", "Default", "Description"], rows)
