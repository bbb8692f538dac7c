/** A restored node sends nothing to a circle or group until its members have said whether the member list changed. */

import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import type { Group, GroupSource } from './types.ts'

const RECOVERY_MS = 30 * 86_400_000

interface State {
  /** When the backup was made, or 0 after recovery from the phrase alone. */
  backup: number
  /** The first start after the restore. */
  started: number | null
  /** The groups that are no longer held, and the recovery steps that are done. */
  released: Set<string>
  /** By group, the members who have confirmed its member list. */
  heard: Map<string, Set<Did>>
}

/** One stale or removed member must not be enough, unless there is nobody else. */
const isConfirmed = ({ owner, others }: Pick<Group, 'owner' | 'others'>, heard: ReadonlySet<Did>): boolean =>
  others.length === 0 || heard.has(owner) || 2 * others.filter((who) => heard.has(who)).length > others.length

export function createRestored(context: ContextWith<'clock' | 'storage'>) {
  const { reader, writer, clock } = context
  const states = new Map<Did, State>()
  const sources: GroupSource[] = []
  const exclusive = createLocks()
  const sealerOf = (account: Did) => context.keysOf(context.accountOf(account).id).sealer

  function stateOf(account: Did): State | undefined {
    const state = states.get(account)
    return state && clock.now() - (state.started ?? Infinity) < RECOVERY_MS ? state : undefined
  }
  const isHeld = (account: Did, group: string): boolean => stateOf(account)?.released.has(group) === false

  async function save(account: Did, { started, released }: State): Promise<void> {
    const sealed = new Uint8Array(sealerOf(account).seal(`restored/${account}`, Buffer.from(JSON.stringify([...released]))))
    const sql = 'UPDATE restored SET started = ?, sealed = ? WHERE account = ?'
    await writer.execute([{ sql, parameters: [started, sealed, context.accountOf(account).id] }])
  }
  async function exempt(account: Did, group: string): Promise<void> {
    const state = stateOf(account)
    if (state?.released.add(group)) await exclusive(account, () => save(account, state))
  }

  async function held(account: Did) {
    const state = stateOf(account)
    const found: { group: Group; source: GroupSource; heard: ReadonlySet<Did> }[] = []
    for (const source of state ? sources : [])
      for (const group of await source.groups(account))
        if (isHeld(account, group.id)) found.push({ group, source, heard: state?.heard.get(group.id) ?? new Set() })
    return found
  }
  /** Ends the hold on the groups that enough members have confirmed, and on those that the user has `chosen`. */
  async function release(account: Did, chosen: (group: Group) => boolean = () => false): Promise<void> {
    for (const { group, source, heard } of await held(account)) {
      if (!chosen(group) && !isConfirmed(group, heard)) continue
      await exempt(account, group.id)
      await source.resume(account, group)
    }
  }

  return {
    isHeld,
    held,
    release,
    exempt,
    stateOf,
    addGroups: (source: GroupSource): void => void sources.push(source),
    close: (account: Did): void => void states.delete(account),
    async load(account: Did): Promise<void> {
      const row = await reader.get<Pick<State, 'backup' | 'started'> & { sealed: Uint8Array | null }>(
        'SELECT backup, started, sealed FROM restored WHERE account = ?',
        [context.accountOf(account).id],
      )
      if (!row) return
      const released = row.sealed && Buffer.from(sealerOf(account).open(`restored/${account}`, row.sealed)).toString()
      states.set(account, {
        backup: row.backup,
        started: row.started,
        released: new Set(JSON.parse(released ?? '[]')),
        heard: new Map(),
      })
    },
    async start(account: Did): Promise<void> {
      const state = stateOf(account)
      if (!state) return
      state.started ??= clock.now()
      await exclusive(account, () => save(account, state))
      await release(account)
      for (const { group, source } of await held(account)) await source.ask?.(account, group)
    },
    async heard(account: Did, group: string, who: Did): Promise<void> {
      const state = stateOf(account)
      if (!state || !isHeld(account, group)) return
      state.heard.set(group, new Set(state.heard.get(group)).add(who))
      await release(account)
    },
  }
}
