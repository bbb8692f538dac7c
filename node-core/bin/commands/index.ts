/** Every command, by topic and in the order of the help. */

import type { Command } from '../cli/arguments.ts'
import type { Topic } from '../cli/help.ts'
import { accountCommands } from './account.ts'
import { agentCommands } from './agents.ts'
import { backupCommands } from './backup.ts'
import { captureCommand } from './capture.ts'
import { circleCommands } from './circles.ts'
import { configCommands } from './config.ts'
import { deleteCommand } from './delete.ts'
import { deliveryCommands } from './delivery.ts'
import { deviceCommands } from './devices.ts'
import { doctorCommand } from './doctor.ts'
import { domainCommands } from './domains.ts'
import { exportCommand } from './export.ts'
import { feedCommands } from './feed.ts'
import { hostingCommands } from './hosting.ts'
import { importCommand } from './import.ts'
import { importsCommands } from './imports.ts'
import { inviteCommands } from './invites.ts'
import { linkCommand } from './link.ts'
import { listCommand } from './list.ts'
import { mcpCommand } from './mcp.ts'
import { messageCommands } from './messages.ts'
import { moveCommands } from './move.ts'
import { nodeCommands } from './nodes.ts'
import { noteCommands } from './notes.ts'
import { pairCommand } from './pair.ts'
import { peersCommand } from './peers.ts'
import { peopleCommands } from './people.ts'
import { restoreCommand } from './restore.ts'
import { rootCommands } from './roots.ts'
import { searchCommand } from './search.ts'
import { serveCommand } from './serve.ts'
import { shareCommands } from './shares.ts'
import { showCommand } from './show.ts'
import { statusCommand } from './status.ts'
import { tlsCommands } from './tls.ts'
import { tokenCommands } from './tokens.ts'
import { tunnelCommands } from './tunnel.ts'
import { watchCommands } from './watch.ts'

export const topics: readonly Topic[] = [
  {
    title: 'Start here',
    commands: [serveCommand, importCommand, searchCommand, ...shareCommands, ...inviteCommands, ...feedCommands],
  },
  { title: 'Friends, circles and messages', commands: [...peopleCommands, ...circleCommands, ...messageCommands] },
  {
    title: 'Your library',
    commands: [
      showCommand,
      listCommand,
      captureCommand,
      ...noteCommands,
      deleteCommand,
      ...importsCommands,
      ...watchCommands,
      exportCommand,
    ],
  },
  { title: 'Backup and repair', commands: [...backupCommands, restoreCommand, statusCommand, doctorCommand] },
  {
    title: 'Your account and devices',
    commands: [
      linkCommand,
      pairCommand,
      ...accountCommands,
      ...moveCommands,
      ...rootCommands,
      ...deviceCommands,
      ...nodeCommands,
    ],
  },
  { title: 'Other programs', commands: [...tokenCommands, mcpCommand, ...agentCommands] },
  {
    title: 'Network and server',
    commands: [
      peersCommand,
      ...tunnelCommands,
      ...deliveryCommands,
      ...domainCommands,
      ...hostingCommands,
      ...tlsCommands,
      ...configCommands,
    ],
  },
]

export const commands: readonly Command[] = topics.flatMap((topic) => topic.commands)
