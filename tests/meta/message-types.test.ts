import { join } from 'node:path'
import { expect, it } from 'vitest'
import { describeKind } from '../../resources/site/message-reference.ts'
import { wireKinds } from '../../resources/site/wire-kinds.ts'

const kinds = await wireKinds(join(import.meta.dirname, '../..'))

it('has a comment with the purpose and “@since VERSION” above every type of message', () => {
  const lacking = [...kinds.values()].filter(({ purpose, since }) => !purpose || !/^\d+\.\d+\.\d+$/.test(since))
  expect(lacking.map(({ type }) => type)).toEqual([])
})

it('describes a request with its audience, fields and reply', () => {
  expect(describeKind(kinds.get('chats.piece')).split('\n\n')).toEqual([
    '### chats.piece',
    "Asks for one encrypted piece of a chat message's file.",
    expect.stringMatching(/^Request, since 0\.1\.0\. Audience: control\./),
    '```text\n{chat: id, message: id, index: integer, piece: integer}\n```',
    'Reply:',
    '```text\n{box: bytes}\n```',
  ])
})
