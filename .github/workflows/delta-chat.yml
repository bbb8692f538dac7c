# Delta Chat's format changes several times a year, so its tests also run against the newest core.
name: Newest Delta Chat
on:
  schedule:
    - cron: "41 4 * * 1"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  newest-core:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: |
          echo 'postfix postfix/main_mailer_type select No configuration' | sudo debconf-set-selections
          sudo apt-get update -q
          sudo apt-get install -q -y --no-install-recommends iproute2 postfix dovecot-imapd dovecot-lmtpd
      - run: python3 -m pip install --no-deps --only-binary=deltachat-rpc-server --target "$RUNNER_TEMP/core" deltachat-rpc-server
      - run: npm run build
      # Postfix needs root. The namespace keeps the core from reaching public relays.
      - run: >-
          sudo env CI=true "PATH=$PATH"
          "DELTA_CHAT_RPC_SERVER=$RUNNER_TEMP/core/deltachat_rpc_server/deltachat-rpc-server"
          unshare -n sh -c 'ip link set lo up && node resources/scripts/run.mjs test
          tests/network/delta-chat/delta-chat.test.ts tests/network/delta-chat/delta-chat-audience.full.test.ts tests/network/delta-chat/delta-chat-own-phone.full.test.ts
          tests/network/delta-chat/delta-chat-joining.test.ts tests/network/delta-chat/delta-chat-absence.test.ts tests/network/delta-chat/delta-chat-content.test.ts
          tests/compat/delta-chat.test.ts'
