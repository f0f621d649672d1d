"""Usage: site.py FOLDER MODULE...

Writes the Javadoc of the modules and the project's Markdown into the folder, for mdBook. The script "site" calls this.
The pages keep their paths, so that their links keep working. The menu follows the tables of the manual's index.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

WORK = Path(sys.argv[1])
PAGES = WORK / "pages"
JAVADOC = PAGES / "apidocs"
INDEX = Path("src-docs/index.md")

FENCED = re.compile(r"(^ *```.*?^ *```$)", re.MULTILINE | re.DOTALL)
LINK_HEADING_OR_TYPE = re.compile(
    r"(?P<label>\[[^\]]*\])\((?P<target>[^)\s]+)\)|^#.*$|`(?P<type>[A-Z]\w+)`|`[^`]*`", re.MULTILINE
)

BOOK = """\
[book]
title = "Raft Actors"
src = "pages"

[build]
create-missing = false
use-default-preprocessors = false

[output.html]
no-section-label = true
additional-js = ["mermaid.min.js", "diagrams.js"]
print.enable = false
"""

DIAGRAMS = """\
for (const code of document.querySelectorAll("code.language-mermaid")) {
  const diagram = document.createElement("div");
  diagram.className = "mermaid";
  diagram.style = "background: white; border-radius: 8px";
  diagram.textContent = code.textContent;
  code.closest("pre").replaceWith(diagram);
}
"""


def write_javadoc(modules):
    """Writes one Javadoc of all modules. Maven's plugin cannot do that, because some modules lie within others."""
    folders = [Path(module, "src/main/java") for module in modules]
    patterns = re.findall("<sourceFileInclude>(.*?)<", Path("pom.xml").read_text("utf-8"))
    sources = sorted({str(file) for folder in folders for pattern in patterns for file in folder.glob(pattern)})
    class_path = os.pathsep.join(Path(module, "target/class-path.txt").read_text("utf-8") for module in modules)

    # The overview of a single module cannot link to the types of other modules, but this one can.
    overview = Path(".mvn/config/javadoc-overview.html").read_text("utf-8")
    (WORK / "overview.html").write_text(re.sub(r"<code>(org\.raftactors\..*?)</code>", r"{@link \1}", overview), "utf-8")

    home = os.environ.get("JAVA_HOME")
    command = [Path(home, "bin/javadoc") if home else "javadoc", "-quiet", "-notimestamp", "-encoding", "UTF-8", "--release", "25"]
    command += ["-d", JAVADOC, "-overview", WORK / "overview.html", "-doctitle", "Raft Actors", "-windowtitle", "Raft Actors"]
    command += ["-header", '<a href="{@docRoot}/../index.html">Manual</a>']
    command += ["-sourcepath", os.pathsep.join(map(str, folders)), "-classpath", class_path]
    subprocess.run(command + sources, check=True)


def menu():
    """Returns the lines of the menu, and the pages that it names."""
    lines, pages = ["[Raft Actors](README.md)", f"[Manual]({INDEX})"], [Path("README.md"), INDEX]
    for part, title, target in re.findall(r"^## (.*)$|^- \[(.*?)\]\((.*?)\)", INDEX.read_text("utf-8"), re.MULTILINE):
        if part:
            lines.append(f"\n# {part}\n")
        else:
            pages.append(resolve(INDEX, target))
            lines.append(f"- [{title}]({pages[-1]})")
    return lines, pages


def resolve(page, target):
    return Path(os.path.normpath(page.parent / target))


def api_types():
    """Returns the page of each type of the API whose simple name no other type has."""
    found = {}
    for page in JAVADOC.glob("org/**/[A-Z]*.html"):
        found.setdefault(page.stem, []).append(page)
    return {name: pages[0] for name, pages in found.items() if len(pages) == 1}


def published(file, pages):
    """Puts a linked file into the site, and returns its place there. A missing file is left to the check of links."""
    source = re.fullmatch(r".*/src/main/java/(.*)\.java", file.as_posix())
    if source and (JAVADOC / f"{source[1]}.html").exists():
        return JAVADOC / f"{source[1]}.html"
    if file in pages or not file.exists():
        return PAGES / file
    copy = PAGES / (file if file.suffix == ".svg" else f"{file}.txt")  # Browsers show a text, but download other files.
    copy.parent.mkdir(parents=True, exist_ok=True)
    if file.is_dir():
        copy.write_text("".join(f"{each}\n" for each in sorted(file.iterdir())), "utf-8")
    else:
        shutil.copyfile(file, copy)
    return copy


def convert(page, pages, types):
    """Leads the links of a page to their places in the site, and the first mention of each type to the Javadoc."""
    folder, unlinked = (PAGES / page).parent, dict(types)

    def replace(match):
        if match["type"] in unlinked:
            return f"[{match[0]}]({os.path.relpath(unlinked.pop(match['type']), folder)})"
        if not match["target"] or re.match("https?:|#", match["target"]):
            return match[0]
        file, sign, heading = match["target"].partition("#")
        place = published(resolve(page, file), pages)
        fragment = "" if place.suffix == ".txt" else sign + heading
        return f"{match['label']}({os.path.relpath(place, folder)}{fragment})"

    parts = FENCED.split(page.read_text("utf-8"))
    parts[::2] = [LINK_HEADING_OR_TYPE.sub(replace, text) for text in parts[::2]]
    if page == INDEX:
        parts[0] = parts[0].replace("The Javadoc", "[The Javadoc](../apidocs/index.html)", 1)
    folder.mkdir(parents=True, exist_ok=True)
    (PAGES / page).write_text("".join(parts), "utf-8")


def main():
    write_javadoc(sys.argv[2:])
    lines, pages = menu()
    types = api_types()
    for page in pages:
        convert(page, pages, types)
    (PAGES / "SUMMARY.md").write_text("\n".join(lines) + "\n", "utf-8")
    (WORK / "book.toml").write_text(BOOK, "utf-8")
    (WORK / "diagrams.js").write_text(DIAGRAMS, "utf-8")
    shutil.copyfile(next(WORK.glob("META-INF/**/mermaid.min.js")), WORK / "mermaid.min.js")


main()
