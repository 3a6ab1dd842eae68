# The site of ./weir docs, which needs MkDocs 1.4 or newer. site/hooks.py makes the menu from docs/README.md.
site_name: Weir
site_description: An API gateway and L7 load balancer whose nodes act as one gateway
docs_dir: ../target/site-source
site_dir: ../target/site
use_directory_urls: false
hooks: [site/hooks.py]
theme:
  name: material
  logo: icon.svg
  favicon: icon.svg
  # The site loads nothing from other servers.
  font: false
  features: [navigation.tabs, navigation.top, search.highlight]
extra_css: [site.css]
markdown_extensions:
  - attr_list
  - md_in_html
  - tables
  - pymdownx.superfences
  - toc: { permalink: true }
extra:
  # What readers search for, if the page has other words in its headings.
  search_phrases:
    docs/operate/cluster.md: [Add a node, High availability, Single node to cluster]
    docs/guides/git.md: [GitOps, CI/CD pipeline]
