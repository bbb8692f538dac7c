/** Decides which notes and memories one assistant gets. The texts have not passed the filter for credentials. */
import type { MemoryNotes } from '../../contract/api/library/memory.ts'
import type { Source } from '../../contract/content.ts'
import type { ConversationId } from '../../contract/ids.ts'
import { isOpen, type Limits, type Visible } from '../../contract/scope.ts'
import type { Group, Groups } from '../projects/index.ts'

export interface AssistantMemory {
  about: string
  note: string
  /** The project's come first, and then those of no project that the user has opened. */
  memories: { conversation: ConversationId; source: Source; isOfProject: boolean }[]
}
export interface Asked {
  limits: Limits
  /** A project's id. */
  project: string | undefined
  /** The assistant works in that project's folder. */
  isInside: boolean
}

function getsNote({ limits: { reads, tags = [], projects = [] }, isInside }: Asked, project: Group, visible: Visible): boolean {
  if (project.rule === 'private' || tags.length > 0) return false
  // The project's conversations may be on another computer.
  const isOpenAnyway = projects.length === 0 && (reads !== 'sessions' || isInside)
  return isOpenAnyway || project.members.some((local) => isOpen(visible, local))
}

export function memoryFor(asked: Asked, groups: Groups, visible: Visible, { about, projects }: MemoryNotes): AssistantMemory {
  const { reads, tags = [], projects: limit = [] } = asked.limits
  const isAddressed = about.readers === 'every' || (about.readers === 'web-chats' && reads !== 'sessions')
  const project = groups.find(asked.project ?? '')
  const note = project && getsNote(asked, project, visible) ? projects.find((one) => one.project === project.id)?.text : ''
  const memories = [...(groups.input.memories ?? [])].flatMap(([local, { conversation, source }]) => {
    const own = isOpen(visible, local) && groups.of(local).projectId
    return own === null || (project && own === project.id) ? { conversation, source, isOfProject: own !== null } : []
  })
  return {
    about: isAddressed && tags.length + limit.length === 0 ? about.text : '',
    note: note ?? '',
    memories: memories.sort(
      (a, b) => Number(b.isOfProject) - Number(a.isOfProject) || (a.conversation < b.conversation ? -1 : 1),
    ),
  }
}
