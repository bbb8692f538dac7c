/** Every command, by topic and in the order of the help. */

import type { Command } from '../cli/arguments.ts'
import type { Topic } from '../cli/help.ts'
import { accountCommands } from './account/account.ts'
import { deviceCommands } from './account/devices.ts'
import { linkCommand } from './account/link.ts'
import { moveCommands } from './account/move.ts'
import { nodeCommands } from './account/nodes.ts'
import { pairCommand } from './account/pair.ts'
import { rootCommands } from './account/roots.ts'
import { sendConversation } from './account/send-conversation.ts'
import { tokenCommands } from './account/tokens.ts'
import { agentCommands } from './library/agents.ts'
import { blameCommand } from './library/blame.ts'
import { captureCommand } from './library/capture.ts'
import { deleteCommand } from './library/delete.ts'
import { exportCommand } from './library/export.ts'
import { importCommand } from './library/import.ts'
import { importsCommands } from './library/imports.ts'
import { listCommand } from './library/list.ts'
import { mcpCommand } from './library/mcp.ts'
import { memoryCommands } from './library/memory.ts'
import { noteCommands } from './library/notes.ts'
import { organizeCommands } from './library/organize.ts'
import { projectCommands } from './library/projects.ts'
import { searchCommand } from './library/search.ts'
import { setupCommand } from './library/setup.ts'
import { setupConnectorCommand } from './library/setup-connector.ts'
import { showCommand } from './library/show.ts'
import { uploadsCommands } from './library/uploads.ts'
import { watchCommands } from './library/watch.ts'
import { backupCommands } from './server/backup.ts'
import { configCommands } from './server/config.ts'
import { doctorCommand } from './server/doctor.ts'
import { doctorNetworkCommand } from './server/doctor-network.ts'
import { hostingCommands } from './server/hosting.ts'
import { moveDatabaseCommand } from './server/move-database.ts'
import { peersCommand } from './server/peers.ts'
import { relaySetupCommand } from './server/relay-setup.ts'
import { restoreCommand } from './server/restore.ts'
import { restoredClusterCommand } from './server/restored-cluster.ts'
import { selfTestCommand } from './server/self-test.ts'
import { serveCommand } from './server/serve.ts'
import { backgroundCommands } from './server/start.ts'
import { statusCommand } from './server/status.ts'
import { tlsCommands } from './server/tls.ts'
import { tunnelCommands } from './server/tunnel.ts'
import { updateCommands } from './server/update.ts'
import { circleCommands } from './social/circles.ts'
import { consentCommands } from './social/consent.ts'
import { deliveryCommands } from './social/delivery.ts'
import { domainCommands } from './social/domains.ts'
import { feedCommands } from './social/feed.ts'
import { inviteCommands } from './social/invites.ts'
import { linkCommands } from './social/links.ts'
import { messageCommands } from './social/messages.ts'
import { modelCommands } from './social/models.ts'
import { peopleCommands } from './social/people.ts'
import { shareCommands } from './social/shares.ts'

const EVERYDAY = new Set(['share', 'connect', 'invite', 'follow', 'feed'])
const isEveryday = ({ name }: Command): boolean => EVERYDAY.has(name)
const others = (group: readonly Command[]): Command[] => group.filter((command) => !isEveryday(command))
const everyday = [...shareCommands, ...inviteCommands, ...feedCommands].filter(isEveryday)

export const topics: readonly Topic[] = [
  {
    title: 'Start here',
    commands: [setupCommand, ...backgroundCommands, serveCommand, importCommand, searchCommand, ...everyday],
  },
  {
    title: 'Shares and posts',
    commands: others([...shareCommands, ...consentCommands, ...linkCommands, ...feedCommands, ...modelCommands]),
  },
  {
    title: 'Friends, circles and messages',
    commands: [...others(inviteCommands), ...peopleCommands, ...circleCommands, ...messageCommands],
  },
  {
    title: 'Your library',
    commands: [
      showCommand,
      blameCommand,
      listCommand,
      captureCommand,
      ...projectCommands,
      ...noteCommands,
      ...memoryCommands,
      ...organizeCommands,
      deleteCommand,
      ...importsCommands,
      ...uploadsCommands,
      ...watchCommands,
      exportCommand,
    ],
  },
  {
    title: 'Backup and repair',
    commands: [
      ...backupCommands,
      restoreCommand,
      statusCommand,
      doctorCommand,
      doctorNetworkCommand,
      selfTestCommand,
      ...updateCommands,
    ],
  },
  {
    title: 'Your account and devices',
    commands: [
      linkCommand,
      pairCommand,
      ...accountCommands,
      ...moveCommands,
      ...rootCommands,
      ...deviceCommands,
      sendConversation,
      ...nodeCommands,
    ],
  },
  { title: 'Other programs', commands: [setupConnectorCommand, ...tokenCommands, mcpCommand, ...agentCommands] },
  {
    title: 'Network and server',
    commands: [
      peersCommand,
      relaySetupCommand,
      ...tunnelCommands,
      ...deliveryCommands,
      ...domainCommands,
      ...hostingCommands,
      moveDatabaseCommand,
      restoredClusterCommand,
      ...tlsCommands,
      ...configCommands,
    ],
  },
]

export const commands: readonly Command[] = topics.flatMap((topic) => topic.commands)
