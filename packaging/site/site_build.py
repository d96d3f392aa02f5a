"""Builds the documentation site; scripts/site installs the tools and calls this."""

import shutil
import subprocess
import sys
from pathlib import Path

import site_references
import yaml
from site_pages import DOCS, ROOT, convert, llms_index, pages_of

CONFIG = Path(__file__).resolve().with_name("mkdocs.yml")
WORK = ROOT / "target/site-work"
SITE = ROOT / "target/site"
NOT_SEARCHED = "---\nsearch:\n  exclude: true\n---\n"
"""For the API references, whose many methods would bury the manual's answer to a common word."""


def write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, encoding="utf-8")


def build() -> None:
    config = yaml.safe_load(CONFIG.read_text())
    generated = site_references.python_pages()
    pages = {page.source: page.name for page in pages_of(config["nav"]) if page.name not in generated}
    if unlisted := sorted(set(DOCS.rglob("*.md")) - pages.keys()):
        sys.exit(f"{unlisted[0]} is not in the navigation; add it to {CONFIG}")
    names = pages | {file: file.relative_to(DOCS).as_posix() for file in DOCS.rglob("*") if file.is_file()}
    texts = {name: convert(source, names) for source, name in pages.items()}

    staged = WORK / config["docs_dir"]
    shutil.rmtree(staged, ignore_errors=True)
    shutil.copytree(DOCS, staged)
    shutil.copy(CONFIG, WORK)
    shutil.copy(CONFIG.with_name("site.css"), staged)
    for name, text in texts.items():
        write(staged / name, text)
    for name, text in generated.items():
        write(staged / name, NOT_SEARCHED + text)
    subprocess.run(["zensical", "build", "--clean", "--strict"], cwd=WORK, check=True)

    shutil.rmtree(SITE, ignore_errors=True)
    (WORK / config["site_dir"]).rename(SITE)
    site_references.write_typescript(SITE / "api/typescript")
    site_references.write_java(SITE / "api/java")
    for name, text in texts.items():
        write(SITE / name, text)
    write(SITE / "llms.txt", llms_index(config, texts))


if __name__ == "__main__":
    try:
        build()
    except FileNotFoundError as error:
        sys.exit(str(error))
    except subprocess.CalledProcessError as error:
        sys.exit(f"{error.cmd[0]} failed; see its output above")
