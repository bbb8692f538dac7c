/** Tracks the commands currently available to the palette and the desktop menus. */
import { createContext, useContext, useEffect, useRef } from 'react'
import type { PageCommandId, SectionCommandId } from '../../../node-core/contract/desktop/commands.ts'

export type CommandId = PageCommandId | SectionCommandId
export type CommandHandlers = Partial<Readonly<Record<CommandId, () => void>>>

export interface CommandRegistry {
  /** Commands that currently have a handler. */
  readonly enabled: readonly CommandId[]
  /** Registers handlers and returns a function that removes them. The latest handler wins. */
  add(acts: CommandHandlers): () => void
  /** Returns false if the command has no handler. */
  run(id: CommandId): boolean
  subscribe(changed: () => void): () => void
}

export function createRegistry(): CommandRegistry {
  let parts: readonly CommandHandlers[] = []
  const listeners = new Set<() => void>()
  const change = (next: readonly CommandHandlers[]) => {
    parts = next
    for (const listener of [...listeners]) listener()
  }
  return {
    get enabled() {
      return [...new Set(parts.flatMap((acts) => Object.keys(acts)))] as CommandId[]
    },
    add(acts) {
      change([...parts, acts])
      return () => change(parts.filter((one) => one !== acts))
    },
    run(id) {
      const act = parts.findLast((acts) => Object.hasOwn(acts, id))?.[id]
      act?.()
      return act !== undefined
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
  }
}

const Context = createContext<CommandRegistry | undefined>(undefined)
export const RegistryProvider = Context

/** Registers command handlers while the component is mounted. Handlers may change between renders. */
export function useCommands(acts: CommandHandlers): void {
  const registry = useContext(Context)
  const latest = useRef(acts)
  latest.current = acts
  const names = Object.keys(acts).sort().join(' ')
  useEffect(() => {
    const ids = names.split(' ').filter(Boolean) as CommandId[]
    return registry?.add(Object.fromEntries(ids.map((id) => [id, () => latest.current[id]?.()])))
  }, [registry, names])
}
