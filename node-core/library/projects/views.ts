/** Builds the API's view of projects. */

import type { Project } from '../../contract/api/library/projects.ts'
import { isOpen, type Visible } from '../../contract/scope.ts'
import type { Reader } from '../../ports/storage.ts'
import { states } from '../conversations/index.ts'
import type { Group, Groups } from './group.ts'

const selectShown = `SELECT id, updated FROM conversation
  WHERE account = ? AND state = ${states.shown} AND document = 0 AND id IN (SELECT value FROM json_each(?))`

/** When each of these conversations changed. Hidden ones and documents are left out. */
export async function shownAmong(reader: Reader, account: number, locals: readonly number[]): Promise<Map<number, number>> {
  const rows = await reader.all<{ id: number; updated: number }>(selectShown, [account, JSON.stringify(locals)])
  return new Map(rows.map(({ id, updated }) => [id, updated]))
}

/**
 * Unless the scope is the owner's, a private project is left out. So is one that only closed conversations gave rise to, because its name
 * and folder come from them.
 */
export async function projectViews(
  reader: Reader,
  account: number,
  groups: Groups,
  wanted: readonly Group[],
  visible: Visible,
): Promise<Project[]> {
  const withPrivate = visible.open === undefined
  const counted = wanted
    .flatMap(({ members }) => members)
    .filter((local) => withPrivate || (isOpen(visible, local) && !groups.private.has(local)))
  const shown = await shownAmong(reader, account, counted)
  return wanted.flatMap(({ members, ...project }) => {
    const times = members.flatMap((local) => shown.get(local) ?? [])
    const isKept = times.length > 0 || groups.input.settings.has(project.id)
    if (!withPrivate && (project.rule === 'private' || !isKept)) return []
    return { ...project, conversations: times.length, updated: times.reduce((a, b) => Math.max(a, b), 0) || null }
  })
}
