/** Reads all branches of a conversation, for checking a part of it that is shared. */
import type { z } from 'zod'
import type { unit } from '../../contract/api/library/conversations.ts'
import { isIncluded } from '../../contract/social/share-choices.ts'
import { type Library, unitsOf, unitView, type VisibleConversation } from '../conversations/index.ts'
import { type CertainCredentials, certainCredentials, everyMessage } from './read-credentials.ts'

type Unit = z.output<typeof unit>

export interface WholeConversation {
  /** Changes whenever the conversation does. It is valid only on this node. */
  version: number
  title: string | null
  /** The certain credentials, also those in tools' output. */
  secrets(earlier: CertainCredentials | undefined): Promise<CertainCredentials>
  /** The units that a share has by default. Those of the active branch come first. */
  said(): Promise<Unit[]>
}

export const wholeConversation = (library: Library, shown: VisibleConversation): WholeConversation => ({
  version: shown.row.version,
  title: shown.head.title,
  secrets: (earlier) => certainCredentials(library, shown, earlier),
  async said() {
    const said: Unit[] = []
    for await (const loaded of everyMessage(library, shown)) {
      if (!loaded) continue
      const units = unitsOf(loaded.message).map((one) => unitView(shown.id, loaded.entry, loaded.message, one, undefined))
      for (const one of units) if (isIncluded(one, units[0] ?? one, {})) said.push(one)
    }
    return said
  },
})
