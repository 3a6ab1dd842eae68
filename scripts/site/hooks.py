"""MkDocs calls these functions while it builds the site: https://www.mkdocs.org/dev-guide/plugins/#events"""

import html
import json
import posixpath
import re
from pathlib import Path

from mkdocs.exceptions import PluginError

INDEX = "docs/README.md"
HEADING_OR_LINK = re.compile(r"^(##+) (.+)$|\]\(([^)#:]+\.md)\)", re.MULTILINE)

# In characters. Tables with only short cells, such as those of figures, keep their columns on a phone.
MAX_SHORT_CELL = 45


def on_config(config):
    """Makes the menu from the index: a tab for each ##, a group for each ###, and each page where it is first linked."""
    source = Path(config["docs_dir"])
    menu = [{"Home": "front.md"}, {"Overview": "README.md"}, {"Contents": INDEX}]
    listed = {INDEX}
    tab = group = None
    for level, title, link in HEADING_OR_LINK.findall((source / INDEX).read_text("utf-8")):
        if level == "##":
            tab = group = []
            menu.append({title: tab})
        elif level:
            group = []
            tab.append({title: group})
        else:
            page = posixpath.normpath("docs/" + link)
            if group is not None and page not in listed:
                listed.add(page)
                group.append(page)

    missing = {page.relative_to(source).as_posix() for page in source.glob("docs/**/*.md")} - listed
    if missing:
        raise PluginError(f"The menu lacks {', '.join(sorted(missing))}. Add a link without an anchor to a section of {INDEX}.")
    config["nav"] = menu


def on_files(files, config):
    """Gives index.html to the front page. MkDocs would give it to the README."""
    for source, name in ("README.md", "overview"), ("front.md", "index"):
        file = files.get_file_from_path(source)
        file.name = name
        file.url = file.dest_uri = name + ".html"
        file.abs_dest_path = str(Path(config["site_dir"], file.url))


def on_page_markdown(markdown, **_):
    """Removes a marker for the tests, as in ```yaml mistake. MkDocs would show such a block as a paragraph."""
    return re.sub(r"^(```\w+) \w+$", r"\1", markdown, flags=re.MULTILINE)


def on_page_content(content, **_):
    return re.sub(r"<table>.*?</table>", lambda table: label_cells(table[0]), content, flags=re.DOTALL)


def label_cells(table):
    """Gives each cell of a wide table the heading of its column. On a phone, site.css shows the rows as blocks with these labels."""
    cells = re.findall(r"<td[^>]*>(.*?)</td>", table, re.DOTALL)
    headings = [text_of(heading) for heading in re.findall(r"<th(?: [^>]*)?>(.*?)</th>", table, re.DOTALL)]
    if "meaning" not in headings and all(len(text_of(cell)) <= MAX_SHORT_CELL for cell in cells):
        return table
    labels = iter(headings * len(cells))
    table = re.sub(r"<td\b", lambda _: f'<td data-label="{html.escape(next(labels))}"', table)
    # The theme styles only tables without a class.
    return table.replace("<table>", "<table data-wide>")


def text_of(markup):
    return html.unescape(re.sub(r"<[^>]*>", "", markup))


def on_post_build(config):
    """Adds each search phrase to the search index, as if it were a heading of its page. The theme ranks headings above text."""
    path = Path(config["site_dir"], "search/search_index.json")
    index = json.loads(path.read_text("utf-8"))
    entries = {entry["location"]: entry for entry in index["docs"]}
    for page, phrases in config["extra"]["search_phrases"].items():
        url = page.removesuffix(".md") + ".html"
        if url not in entries:
            raise PluginError(f"search_phrases in mkdocs.yml names {page}, which is not a page of the site.")
        introduction = next(entry["text"] for location, entry in entries.items() if location.startswith(url + "#"))
        for phrase in phrases:
            # A result shows the title of the page only if the text of the page matches too.
            entries[url]["text"] += " " + phrase
            # Each entry needs a location of its own. A browser opens an unknown anchor at the top of the page.
            anchor = re.sub(r"\W+", "-", phrase.lower())
            location = f"{url}#{anchor}"
            if location not in entries:
                index["docs"].append({"location": location, "title": phrase, "text": introduction})
    path.write_text(json.dumps(index, separators=(",", ":")), "utf-8")
