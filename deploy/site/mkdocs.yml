# build.py runs MkDocs with this file. hooks.py selects the pages and derives the navigation.
site_name: Shoal
docs_dir: !ENV SHOAL_DOCS
hooks: [hooks.py]
strict: true
validation:
  nav: {omitted_files: ignore}
  links: {anchors: warn, absolute_links: warn, unrecognized_links: warn}
use_directory_urls: false

extra_css: [site.css]
theme:
  name: material
  font: false
  icon: {logo: material/fish}
  features: [content.code.copy, navigation.footer, navigation.tabs, search.highlight, toc.follow]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

plugins:
  - search:
      separator: '[\s\-,:;=/()\[\]"]+|\.(?!\d)'  # finds `turn_size_max` in `journal.turn_size_max`

markdown_extensions:
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # as on GitHub
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format ""}
