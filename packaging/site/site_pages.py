"""Converts the repository's Markdown, which is written for GitHub, into the pages of the site."""

import os
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"

_CODE_OR_LINK = re.compile(
    r"(?ms)^(?P<fence>```\w*)[^\n]*(?P<code>\n.*?^```$)|`[^`\n]*`|\[(?P<label>[^][]*)\]\((?P<target>[^)\s]+)\)"
)


@dataclass(frozen=True)
class Page:
    """An entry of the navigation."""

    section: str
    name: str
    """Its path in the site's sources."""
    title: str | None = None

    @property
    def source(self) -> Path:
        if self.name == "overview.md":
            return ROOT / "README.md"
        return (ROOT if self.name.endswith("/README.md") else DOCS) / self.name


def pages_of(navigation: list[Any], section: str = "") -> Iterator[Page]:
    """Yields the pages of an MkDocs `nav`, each with its top-level section."""
    for entry in navigation:
        ((title, content),) = entry.items() if isinstance(entry, dict) else [(None, entry)]
        if isinstance(content, list):
            yield from pages_of(content, section or str(title))
        else:
            yield Page(section, content, title)


def convert(source: Path, names: dict[Path, str]) -> str:
    """Returns a page's text for the site. `names` maps each published file to its path there."""

    def replace(match: re.Match[str]) -> str:
        if match["fence"]:
            # Python-Markdown does not accept the test id that may follow the language.
            return match["fence"] + match["code"]
        if match["target"] is None or re.match(r"#|\w+:", match["target"]):
            return match[0]
        path, separator, anchor = match["target"].partition("#")
        target = (source.parent / path).resolve()
        if target in names:
            return (
                f"[{match['label']}]({os.path.relpath(names[target], Path(names[source]).parent)}{separator}{anchor})"
            )
        if not target.exists():
            raise FileNotFoundError(f"{source} links to {path}, which does not exist")
        return f"{match['label']} (`{target.relative_to(ROOT)}` in the sources)"

    return _CODE_OR_LINK.sub(replace, source.read_text(encoding="utf-8"))


def llms_index(config: dict[str, Any], texts: dict[str, str]) -> str:
    """Returns `llms.txt`, which lists the Markdown of each page by section."""
    lines = [f"# {config['site_name']}", "", f"> {config['site_description']}"]
    section = ""
    for page in pages_of(config["nav"]):
        if page.name in texts:
            if page.section != section:
                section = page.section
                lines += ["", f"## {section}", ""]
            title = page.title or texts[page.name].partition("\n")[0].removeprefix("# ")
            lines.append(f"- [{title}]({page.name})")
    return "\n".join(lines) + "\n"
