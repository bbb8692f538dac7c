import { describe, expect, it } from 'vitest'
import type { ConversationId, MessageId, NoteId, UnitId } from '../../../node-core/contract/ids.ts'
import type { Hit } from '../../queries/library/search.ts'
import { addressOf, groupHits } from './hit-groups.ts'

const hit = (conversation: string | null, kind: Hit['kind'], some: Partial<Hit> = {}): Hit => ({
  conversation: conversation === null ? null : { id: conversation as ConversationId, title: 'Jam', source: 'chatgpt' },
  kind,
  role: null,
  time: 1,
  score: 1,
  snippet: { text: 'Jam', marks: [[0, 3]] },
  ...some,
})

describe('search results', () => {
  it('are grouped by conversation, with title and message matches together', () => {
    const first = hit('a', 'message', { message: 'a1' as MessageId })
    const note = hit(null, 'note', { note: 'n' as NoteId })
    const second = hit('a', 'message', { message: 'a2' as MessageId })
    const found = groupHits([first, hit('b', 'title'), note, second, hit('a', 'title'), second])
    expect(found.map(({ key, title, hits }) => [key, title?.text, hits])).toEqual([
      ['a', 'Jam', [first, second]],
      ['b', 'Jam', []],
      ['note n', undefined, [note]],
    ])
  })

  it('link to the matching passage in a conversation, or to the conversation itself when no passage matched', () => {
    const message = hit('a', 'message', { unit: 'a1.0' as UnitId })
    expect(addressOf(message.conversation, message)).toBe('/c/a?unit=a1.0')
    expect(addressOf(message.conversation, undefined)).toBe('/c/a')
    expect(addressOf(null, hit(null, 'note', { note: 'n' as NoteId }))).toBe('/notes?note=n')
  })
})
