# Zensical's configuration. ./scripts/site copies it to target/site-work, and collects the pages there.
site_name: Statehouse
site_description: A self-hosted state store for AI agents. A payment runs once, only with approval, and within budget.
docs_dir: pages
site_dir: site

theme:
  # The site makes no request to another host.
  font: false
  icon:
    logo: material/bank
  features: [content.code.copy, navigation.footer, navigation.tabs, search.highlight]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }
extra_css: [site.css]

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: { permalink: true, toc_depth: 3 }

plugins:
  - search
  - mkdocstrings:
      handlers:
        python:
          paths: [../../clients/python/src]
          options:
            filters: ["!^_", "^__init__$"]
            inherited_members: true
            merge_init_into_class: true
            separate_signature: true
            show_bases: false
            show_if_no_docstring: true
            show_root_toc_entry: false
            show_signature_annotations: true
            show_source: false
            docstring_options: { warnings: false }

# A path is relative to docs/, and that of a README to the repository.
nav:
  - Start:
      - Home: index.md
      - getting-started.md
      - tutorial.md
      - Overview and alternatives: overview.md
      - Examples: examples/README.md
  - Guides:
      - guides/guard-a-payment.md
      - guides/require-approval.md
      - guides/recover-from-a-crash.md
      - guides/limit-payouts.md
      - guides/answer-web-requests.md
      - guides/test-guarded-code.md
      - guides/protect-a-graph.md
      - guides/protect-an-mcp-server.md
      - guides/undo-a-bad-memory.md
      - guides/share-state.md
      - guides/try-two-plans.md
      - guides/handle-a-conversation.md
      - guides/set-a-budget.md
      - guides/test-a-change.md
      - guides/review-the-week.md
      - guides/erase-a-user.md
  - Frameworks:
      - frameworks.md
      - plain-loops.md
      - MCP servers: mcp.md
      - LangGraph and LangChain: frameworks/langgraph.md
      - LangGraph JS: frameworks/langgraph-js.md
      - OpenAI Agents: frameworks/openai-agents.md
      - OpenAI Agents JS: frameworks/openai-agents-js.md
      - Pydantic AI: frameworks/pydantic-ai.md
      - Vercel AI SDK: frameworks/ai-sdk.md
      - Spring Boot: frameworks/spring-boot.md
      - Spring AI: frameworks/spring-ai.md
      - recipes.md
      - frameworks/adapters.md
      - Storage adapters:
          - Claude Agent SDK: frameworks/claude-agent.md
          - Google ADK: frameworks/google-adk.md
          - LangChain4j: frameworks/langchain4j.md
          - LangGraph4j: frameworks/langgraph4j.md
          - OpenClaw: frameworks/openclaw.md
          - Rustic AI: frameworks/rustic-ai.md
  - Concepts:
      - guarantees.md
      - concepts.md
  - Operate:
      - operations.md
      - kubernetes.md
      - members-file.md
      - security.md
      - monitoring.md
      - disaster-recovery.md
      - deleting-data.md
      - releases.md
      - changelog.md
  - Reference:
      - House:
          - Python: house.md
          - TypeScript: house-typescript.md
          - Arguments and outcomes: arguments.md
          - limits.md
      - Runs:
          - runs.md
          - guard-limits.md
          - serving.md
          - conversations.md
          - costs.md
          - reruns.md
          - review.md
      - Clients:
          - clients.md
          - Python: clients/python.md
          - TypeScript: clients/typescript.md
          - Java: statehouse-client/README.md
          - JUnit: clients/junit.md
          - agents.md
      - api/index.md
      - cli.md
      - commands.md
      - configuration.md
      - errors.md
      - events.md
      - agent-methods.md
      - compatibility-api.md
      - benchmarks.md
      - Example applications:
          - examples/support-desk/README.md
          - examples/mcp-payments/README.md
  - Internals:
      - architecture.md
      - design/replication.md
      - design/ratis.md
      - design/membership.md
      - design/disk.md
      - design/state-machine.md
      - design/storage.md
      - design/api.md
      - design/security.md
      - design/agents.md
      - design/runs.md
      - design/review.md
      - testing.md
      - cluster-tests/bank/README.md
