/** The written-down ids and the written-down contribution: people's data is already in this format. */
import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { Conversation, Source } from '../../contract/content.ts'
import { type ConversationId, type Did, fromBase32, messageIdOf, toBase32, unitIdOf } from '../../contract/ids.ts'
import envelope from '../../contract/vectors/envelope.json' with { type: 'json' }
import vectors from '../../contract/vectors/ids.json' with { type: 'json' }
import { chunkOf, decodeChunk } from '../../log/encoding/chunk.ts'
import { firstClient, initialNoteUpdates } from '../../text/initial-update.ts'
import { conversationIdFor, messageKeyFor } from './ids.ts'
import { encodeConversation } from './ingest/encode.ts'
import { encodeParts } from './ingest/pack.ts'
import { contributionFrom, contributionOf } from './store/content.ts'

const owner = vectors.owner as Did
const labelled = (label: string) => (length: number) =>
  Uint8Array.from(createHash('sha256').update(label).digest().subarray(0, length))

describe('the test vectors in ids.json', () => {
  it('match the ids computed for conversations, messages and content blocks', () => {
    for (const { source, key, bytes, id } of vectors.conversations) {
      const made = conversationIdFor(owner, source as Source, key)
      expect(Buffer.from(made).toString('hex')).toBe(bytes)
      expect(toBase32(made)).toBe(id)
      expect(Buffer.from(fromBase32(id)).toString('hex')).toBe(bytes)
    }
    for (const { id, bytes, text } of vectors.messages) {
      expect(messageKeyFor(id)).toBe(bytes)
      expect(toBase32(Buffer.from(bytes, 'hex'))).toBe(text)
    }
    const { conversation, message, index, id } = vectors.unit
    const made = messageIdOf(conversation as ConversationId, Buffer.from(messageKeyFor('m2'), 'hex'))
    expect(made).toBe(message)
    expect(unitIdOf(made, index)).toBe(id)
  })

  it('match the first Yjs update computed for a new note', () => {
    const { id, text, client, update } = vectors.note
    expect(firstClient(id, text)).toBe(client)
    expect(initialNoteUpdates(id, text).map((one) => Buffer.from(one).toString('hex'))).toEqual([update])
  })

  it('use account-specific ids, so a second account gets a different id for the same conversation', () => {
    const other = 'did:key:z6MkjdtgAQB5ZEd1a5AvDc2pM45mKm5G9mFD8EnXc1TJRDt3' as Did
    expect(toBase32(conversationIdFor(other, 'chatgpt', 'a'))).not.toBe(toBase32(conversationIdFor(owner, 'chatgpt', 'a')))
  })
})

describe('the imported conversation in the test vectors of envelope.json', () => {
  const written = envelope.events.find(({ label }) => label === 'contribution')

  it('has the same bytes as the encoder produces for that conversation', async () => {
    const conversation = envelope.conversation as Conversation
    const encoded = await encodeConversation(conversation, async () => 'none')
    const meta = {
      conversation: conversationIdFor(owner, conversation.source, conversation.key),
      incarnation: 0,
      import: labelled(envelope.importLabel)(16),
      source: conversation.source,
      key: conversation.key,
      updated: encoded.updated,
    }
    const [part, ...more] = encodeParts(meta, encoded)
    expect(more).toEqual([])
    expect(Buffer.from(chunkOf(part?.value ?? new Uint8Array(), labelled('contribution'))).toString('hex')).toBe(written?.chunk)
  })

  it('decodes to the original conversation', async () => {
    const conversation = envelope.conversation as Conversation
    const encoded = await encodeConversation(conversation, async () => 'none')
    const contribution = contributionOf(decodeChunk(Buffer.from(written?.chunk ?? '', 'hex')))
    expect(contribution.messages).toEqual(conversation.messages)
    expect(contribution.fields).toEqual(encoded.fields)
    expect(contribution.extra).toEqual(conversation.extra)
    const stamp = { updated: contribution.updated, time: [0, 0] as const, device: '', import: '' }
    expect(contributionFrom(contribution, 0, stamp).entries).toEqual(
      encoded.messages.map(({ entry }, index) => ({ ...entry, index })),
    )
  })
})
