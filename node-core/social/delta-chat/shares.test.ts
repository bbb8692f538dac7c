import { expect, it } from 'vitest'
import { cardOf } from '../../contract/social/card.ts'
import type { PhoneShare } from '../sharing/index.ts'
import { shareMails } from './shares.ts'

it.each([
  ['Why rye?', ['Why rye?', '“It is sour.”']],
  ['Bread', ['Bread', '“Why rye? It is sour.”']],
])('puts the card of a post with the title %j in a phone’s message, as plain text', async (title, paragraphs) => {
  const share: Pick<PhoneShare, 'card' | 'page'> = {
    card: cardOf({
      content: {
        title,
        model: 'gpt-5',
        units: [
          { role: 'user', kind: 'prose', text: 'Why rye? It is sour.' },
          { role: 'assistant', kind: 'prose', text: 'Rye **keeps** longer.' },
        ],
        attachments: [],
      },
    }),
    page: async () => ({ html: '', files: [] }),
  }
  const { draft } = await shareMails('id', share as PhoneShare, 'en')
  expect(draft?.text?.split('\n\n').slice(0, -1)).toEqual([...paragraphs, 'Rye keeps longer.', 'ChatGPT · 2 messages'])
})
