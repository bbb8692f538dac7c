import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseDeepLink, pathOf } from './link.ts'

const conversation = 'a'.repeat(26)
const unit = `${conversation}-${'b'.repeat(12)}a-0`

it('maps vivim://extension/ID and vivim://share/ID links to import screens, and rejects a link with a malformed ID', () => {
  for (const [kind, id] of [
    ['extension', 'f'.repeat(64)],
    ['share', 'a'.repeat(26)],
  ]) {
    const link = parseDeepLink(`vivim://${kind}/${id}`)
    expect(link && pathOf(link)).toBe(`/import/${kind}/${id}`)
    for (const rest of ['x', `${id}/x`, `${id}?more=1`]) expect(parseDeepLink(`vivim://${kind}/${rest}`)).toBeUndefined()
  }
})

it('maps vivim://post/ID to the post’s page', () => {
  const link = parseDeepLink(`vivim://post/${conversation}`)
  expect(link && pathOf(link)).toBe(`/post/${conversation}`)
  expect(parseDeepLink('vivim://post/..%2Fsettings')).toBeUndefined()
})

describe('vivim:// deep links', () => {
  it('are parsed into their kind (open, search, invite, settings or pair) and their parameters', () => {
    expect(parseDeepLink(`vivim://open/${conversation}`)).toEqual({ kind: 'open', conversation })
    expect(parseDeepLink(`vivim://open/${conversation}/${unit}`)).toEqual({ kind: 'open', conversation, unit })
    expect(parseDeepLink('VIVIM://search/?q=%20night%0Atrain%E2%80%AE%20')).toEqual({ kind: 'search', words: 'night train' })
    expect(parseDeepLink('vivim://invite/aB-_')).toEqual({ kind: 'invite', card: 'aB-_' })
    expect(parseDeepLink('vivim://settings')).toEqual({ kind: 'settings' })
    expect(parseDeepLink('vivim://settings/backup')).toEqual({ kind: 'settings', section: 'backup' })
    expect(parseDeepLink('vivim://pair/hwFYIA')).toEqual({ kind: 'join', data: 'hwFYIA' })
    expect(parseDeepLink('vivim://pair?node=https://node.example:4747&code=ABCD-EFGH')).toEqual({
      kind: 'pair',
      node: 'https://node.example:4747',
      code: 'ABCD-EFGH',
    })
  })

  it.each([
    'https://open/x',
    'vivim:',
    'vivim://',
    'vivim://delete/x',
    `vivim://open/${conversation.slice(1)}`,
    `vivim://open/${conversation}/../settings/x`,
    `vivim://open/${conversation}/${'c'.repeat(26)}-${'b'.repeat(12)}a-0`,
    `vivim://open/${conversation}?leaf=x`,
    `vivim://person:word@open/${conversation}`,
    `vivim://open:1/${conversation}`,
    `vivim://open/${conversation}#x`,
    'vivim://search',
    'vivim://search?q=',
    'vivim://search?q=%00%E2%80%8B',
    'vivim://search?q=a&q=b',
    'vivim://search?q=a&kind=open',
    `vivim://search?q=${'x'.repeat(201)}`,
    'vivim://settings/a%2fb',
    'vivim://settings/..%2f',
    'vivim://settings/a/b',
    'vivim://settings?confirm=yes',
    'vivim://pair',
    'vivim://pair?node=file:///etc/passwd',
    'vivim://pair?node=javascript:alert(1)',
    'vivim://pair?node=https://a:b@node.example',
    'vivim://pair?node=https://node.example/path',
    'vivim://pair?node=https://node.example&code=x',
    `vivim://search?q=a&x=${'-'.repeat(2000)}`,
    'vivim://__proto__',
    'vivim://search?__proto__=x&q=a',
  ])('are rejected when malformed or unsupported, as in the URL %s', (text) => {
    expect(parseDeepLink(text)).toBeUndefined()
  })

  it('are either rejected or mapped to a conversation, search or settings screen, for randomly generated link text', async () => {
    const piece = fc.constantFrom(
      'vivim://',
      'open',
      'search',
      'settings',
      'pair',
      '/',
      '?',
      'q=',
      '&',
      '#',
      '..',
      '%2f',
      '//',
      conversation,
      '\\',
      ':',
    )
    const text = fc.oneof(
      fc.string(),
      fc.array(fc.oneof(piece, fc.string({ maxLength: 5 }))).map((parts) => parts.join('')),
    )
    await fc.assert(
      fc.property(text, (written) => {
        const found = parseDeepLink(written)
        if (found) expect(pathOf(found)).toMatch(/^\/(c\/[a-z2-7]{26}(\?unit=[a-z2-7.-]+[0-9]+)?|search|settings(\/[a-z]+)?)$/)
      }),
    )
  })
})
