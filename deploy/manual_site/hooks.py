"""The hooks that mkdocs.yml names. They fill in the reference and prepare the search.

A line `<!-- generated: NAME [ARGUMENT] -->` is replaced with what that generator returns. A paragraph that starts with
`<!-- sources only -->` is for readers of the Markdown files, and is removed.
"""

import json
import re
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from manual_site import command_line, cpp_api, functions, http_api, options, program, python_api

GENERATORS: dict[str, Callable[..., str]] = {
    "commands": command_line.commands,
    "cpp": cpp_api.headers,
    "functions": functions.section,
    "http": http_api.routes_and_objects,
    "options": options.connectors_and_formats,
    "python": python_api.modules,
    "settings": command_line.settings,
}


def github_anchor(heading: str, separator: str) -> str:
    """Makes the anchors that GitHub makes, so that one link works in both places."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def on_config(config: Any) -> None:
    config.mdx_configs["toc"]["slugify"] = github_anchor
    config.extra["version"] = program.weir("--version").split()[1]


def on_page_markdown(markdown: str, **_: Any) -> str:
    markdown = re.sub(r"^<!-- sources only -->\n(.+\n)+", "", markdown, flags=re.MULTILINE)
    return re.sub(
        r"^<!-- generated: (\w+)(.*) -->$", lambda marker: GENERATORS[marker[1]](*marker[2].split()), markdown, flags=re.MULTILINE
    )


def on_page_content(html: str, **_: Any) -> str:
    """Gives the output of examples a class of its own."""
    return re.sub(r'<!-- output[^>]*-->(?:</p>)?\s*<div class="codehilite', '<div class="output codehilite', html)


def convert_search_index(folder: Path) -> None:
    """Turns the index of mkdocs' search plugin into a script. A page in a local file can neither fetch JSON nor start a worker."""
    entries = json.loads((folder / "search_index.json").read_bytes())["docs"]
    titles = {entry["location"]: entry["title"] for entry in entries}
    # The entry of a whole page only repeats the text of its sections.
    sections = [entry | {"page": titles[entry["location"].partition("#")[0]]} for entry in entries if "#" in entry["location"]]
    (folder / "sections.js").write_text(f"globalThis.manual_sections = {json.dumps(sections)};\n", encoding="utf-8")
    for unused in ("search_index.json", "main.js", "worker.js"):
        (folder / unused).unlink()


def on_post_build(config: Any) -> None:
    convert_search_index(Path(config.site_dir) / "search")
    for sitemap in Path(config.site_dir).glob("sitemap.xml*"):  # it is empty, because the site has no fixed address
        sitemap.unlink()
