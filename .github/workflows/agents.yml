# Agent programs change their tools and files often, so their sessions are also read from the newest versions.
name: Newest agents
on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  newest-agents:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm install --global @anthropic-ai/claude-code @openai/codex @google/gemini-cli opencode-ai
      - run: npm run build
      # Each program runs in a network namespace, which needs root.
      - run: sudo env CI=true "PATH=$PATH" node resources/scripts/run.mjs test tests/system/agent-steps.test.ts
      # opencode 2 claims the same command as opencode 1, so the tests call it by its second name, `opencode2`.
      - run: npm install --global --prefix /opt/vivim-tools/opencode-2 @opencode/cli && rm /opt/vivim-tools/opencode-2/bin/opencode
      - run: sudo env CI=true "PATH=$PATH" node resources/scripts/run.mjs test tests/system/agent-opencode.test.ts
