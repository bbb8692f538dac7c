/** The MCP tools that write. They add to the user's library and drafts, and send nothing. */
import type { Access } from '../../contract/api/tokens.ts'
import { VivimError } from '../../contract/errors.ts'
import { ownText } from '../../library/redaction/index.ts'
import type { ApiCall } from '../host.ts'
import { postIdOf, type Tools } from './results.ts'

const folded = (name: string): string => name.normalize('NFKC').toLowerCase()

/**
 * What a connector saves is a web chat, which must not become open to the assistants that read only coding sessions. That can
 * close it to the connector too, so it may draft a share of what it has recently saved without being able to read it.
 */
export interface ConnectorSaves {
  add(conversation: string): void
  has(conversation: string): boolean
  /** Reads everything that is not private. */
  call: ApiCall
}

const conversationOf = (item: string): string => item.split('-', 1)[0] ?? ''

export function createWritingTools(
  { call, connectorSaves: saves }: { call: ApiCall; connectorSaves: ConnectorSaves | undefined },
  access: Access & { folder?: string | undefined },
): Pick<Tools, 'draft_share' | 'save_snippet'> {
  /** Undefined unless exactly one circle has the name. The assistant is not told, so it cannot find out the circles' names. */
  async function circleNamed(name: string): Promise<string | undefined> {
    const { items } = await call('circles.list', { limit: 200 })
    const [first, second] = items.filter(
      (one) => one.state === 'active' && one.can.includes('share') && folded(one.name) === folded(name),
    )
    return second ? undefined : first?.id
  }

  return {
    async save_snippet({ messages, text, title }) {
      // The tag and `withSessions` keep the snippet within this assistant's limits, so that it can find and share it.
      const withSessions = access.reads === 'sessions' && !saves
      const placing = { title, tags: access.tags.slice(0, 1), withSessions, folder: access.folder }
      if (!text === !messages) throw new VivimError('bad-request', 'Give either messages or text.')
      // An app may put the whole exchange in `text`, which must not pass for the user's own writing.
      const retold = saves && text ? [{ role: 'assistant' as const, text }] : messages
      const { id } = await (retold
        ? call('library.save-retold', { messages: retold, retoldBy: access.name, ...placing })
        : call('library.capture', { text: text ?? '', ...placing }))
      saves?.add(id)
      return { conversation: id }
    },

    async draft_share({ items, comment, circle: name }) {
      const circle = name && (await circleNamed(name))
      const audience = circle ? { policy: { circles: [circle] } } : {}
      const caller = saves && items.every((item) => saves.has(conversationOf(item))) ? saves.call : call
      const { id } = await caller('shares.create', { items, comment, ...audience, unchecked: [], draft: true })
      return { draft: postIdOf(id), status: ownText`Not sent. Ask the user to review the draft among their shares in VIVIM.` }
    },
  }
}
