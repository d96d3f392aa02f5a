version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # statehouse-raft replaces classes of one exact Ratis version, so it is upgraded by hand.
      - dependency-name: "org.apache.ratis:*"

  - package-ecosystem: npm
    directories:
      - /clients/typescript
      - /integrations/langgraph-js
      - /integrations/openai-agents-js
      - /integrations/openclaw
      - /integrations/ai-sdk
    schedule:
      interval: monthly
    groups:
      minor-and-patch:
        update-types: [minor, patch]

  - package-ecosystem: pip
    directories:
      - /clients/python
      - /integrations/claude-agent
      - /integrations/google-adk
      - /integrations/langgraph
      - /integrations/openai-agents
      - /integrations/pydantic-ai
      - /integrations/rustic-ai
    schedule:
      interval: monthly
    # These are libraries: keep their lower bounds.
    versioning-strategy: increase-if-necessary

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
