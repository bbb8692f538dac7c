import { useEffect } from 'react'
import { useLocation } from 'wouter'
import { isGlobalCommand } from '../../node-core/contract/desktop/commands.ts'
import { isComputerLink } from '../../node-core/contract/pairing.ts'
import { setPendingQuery } from '../screens/search/pending-query.ts'
import { setPendingNode } from '../screens/settings/devices/pending-node.ts'
import { sectionIdsFor, sections } from '../screens/settings/sections.ts'
import { type CommandRegistry, useCommands } from './commands/command-registry.ts'
import { commands } from './commands/commands.ts'
import { useHost } from './host-context.tsx'
import { useText } from './language/language.tsx'
import { usePreference } from './preferences-context.tsx'
import { OpenedFiles } from './uploads/opened-files.tsx'
import { pickFiles } from './uploads/picking.ts'
import { useUploads } from './uploads/uploads-context.tsx'

/** Handles events from the desktop host and reports the enabled commands to it. Not loaded in browsers. */
export default function HostBridge({ registry }: { registry: CommandRegistry }) {
  const host = useHost()
  const text = useText()
  const [, go] = useLocation()
  const [, change] = usePreference()
  const [, uploads] = useUploads()
  useCommands(Object.fromEntries(commands.map(({ id, act }) => [id, () => act({ host, go, change })])))
  useEffect(
    () =>
      host.on((event) => {
        if (event.type === 'go') go(event.path)
        else if (event.type === 'command') {
          // An open dialog blocks commands, as it blocks shortcuts.
          if (!isDialogOpen() || isGlobalCommand(event.id)) registry.run(event.id)
        } else if (event.type === 'invite-file') uploads.add(pickFiles([new File([event.html], event.name)]))
        else if (event.type === 'search') {
          setPendingQuery(event.words)
          go('/search')
        } else if (event.type === 'pair') {
          setPendingNode({ url: event.node, code: event.code })
          go(isComputerLink(event.node) ? '/join' : '/settings/devices')
        }
      }),
    [host, registry, go, uploads],
  )
  useEffect(() => {
    if (!host.offers('commands.state')) return
    let reported = ''
    const tell = () => {
      const state = {
        enabled: [...registry.enabled],
        sections: sectionIdsFor(host).map((id) => ({ id: `settings-${id}` as const, name: text(sections[id].name) })),
      }
      const next = JSON.stringify(state)
      if (next === reported) return
      reported = next
      // biome-ignore lint/plugin: it only tells the shell's menu what applies.
      void host.call('commands.state', state).catch(() => undefined)
    }
    // Batch registry changes from the same tick.
    let waiting = false
    const soon = () => {
      if (waiting) return
      waiting = true
      queueMicrotask(() => {
        waiting = false
        tell()
      })
    }
    soon()
    return registry.subscribe(soon)
  }, [host, registry, text])
  return <OpenedFiles />
}

const isDialogOpen = (): boolean => document.querySelector('[role="dialog"]:not([hidden]), [role="alertdialog"]') !== null
