# The site of ./weir docs, which appends the navigation. Paths start at the folder target.
site_name: Weir
docs_dir: site-source
site_dir: site
use_directory_urls: false
theme:
  name: material
  # The site loads nothing from other servers.
  font: false
  features: [navigation.tabs, navigation.top, search.highlight]
extra_css: [site.css]
markdown_extensions:
  - tables
  - pymdownx.superfences
  - toc: { permalink: true }
