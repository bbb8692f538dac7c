#!/bin/bash
# Runs the README's commands that need no network, as a new user of Codex. It changes the home folder, so it is for CI runners.
set -euxo pipefail

mkdir "$HOME/.codex"
npm run -s vivim -- setup --yes
PATH="$HOME/.local/bin:$PATH"
if command -v cygpath >/dev/null; then PATH="$(cygpath "$LOCALAPPDATA")/Microsoft/WindowsApps:$PATH"; fi
trap 'vivim stop' EXIT
vivim stop

# The hook starts the node. It must end and close its pipes within the agent's limit, while that node stays.
node - <<'END'
const [assert, { spawnSync }, os] = [require('node:assert'), require('node:child_process'), require('node:os')]
const { command, timeout } = require(`${os.homedir()}/.codex/hooks.json`).hooks.SessionStart[0].hooks[0]
const shell = process.platform === 'win32' ? 'powershell.exe' : true
const { error, status, stdout } = spawnSync(command, { shell, input: '{}', timeout: timeout * 1000 })
assert.deepEqual([error, status], [undefined, 0])
assert.doesNotMatch(String(stdout), /systemMessage/)
END
[[ $(vivim status) == *'in the background for agents'* ]]

vivim import - <<<'Feed the sourdough twice a day.'
[[ $(vivim search sourdough) == *twice* ]]
[[ $(vivim open) == *'#link='* ]]
vivim profile set --handle ada
vivim circle create Family
vivim share "$(vivim list --json | node -p 'JSON.parse(fs.readFileSync(0)).items[0].id')" --circle Family --yes
[[ $(vivim feed) == *sourdough* ]]
