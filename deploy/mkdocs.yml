# The manual. Every page below manual/ must be listed in nav, as `- folder/page.md` or `- Short title: folder/page.md`.
site_name: Weir
docs_dir: manual
use_directory_urls: false
strict: true

nav:
  - Overview: index.md

  - Tutorials:
      - SQL: tutorials/sql.md
      - Python: tutorials/python.md
      - C++: tutorials/cpp.md

  - Coming from Flink:
      - flink/index.md
      - flink/sql.md
      - flink/datastream.md
      - flink/glossary.md

  - Concepts:
      - concepts/time.md
      - concepts/state.md
      - concepts/checkpoints.md
      - concepts/updating-tables.md
      - concepts/guarantees.md

  - SQL:
      - sql/index.md

  - Python:
      - python/index.md

  - C++:
      - cpp/index.md

  - Connectors:
      - connectors/index.md

  - Operations:
      - operations/index.md

  # These pages are generated while the site is built.
  - Reference:
      - SQL functions: reference/functions.md
      - Connector and format options: reference/options.md
      - Command line and settings: reference/command-line.md
      - HTTP API: reference/http.md
      - Python API: reference/python.md
      - C++ API: reference/cpp.md
