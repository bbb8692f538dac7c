/** The digests here were computed by release 0.8.0. Never change them. */
import { expect, it } from 'vitest'
import { postAttachment, postContent, postUnit } from '../../../contract/social/post.ts'
import { splitFacts } from '../../../contract/social/post-facts.ts'
import { blobIdOf } from '../../../crypto/blob-id.ts'
import { fileDigestOf } from '../outside/file-invite.ts'
import { digestOf } from '../store/claims.ts'
import { wirePost } from './messages.ts'
import { signedContent, signedFields, signedPost } from './signed-fields.ts'

const permissions = { view: true, react: true, comment: true, reshare: false, quote: false, save: true }
const author = 'https://social.example/users/kim'
const content = {
  title: 'Rye',
  comment: 'Grüße',
  warning: 'Food',
  model: 'Claude',
  stepsNotShared: 2,
  units: [
    {
      role: 'user',
      kind: 'artifact',
      text: 'Knead',
      code: 'knead()',
      language: 'js',
      name: 'document-1',
      title: 'Plan',
      call: 'c1',
      error: false,
      step: false,
      first: true,
      model: 'Claude',
      attachment: 0,
      doubt: 'cut-off',
    },
    ...'prose heading list quote code table math image html reasoning tool-call tool-result artifact attachment unknown'
      .split(' ')
      .map((kind, index) => ({ role: ['user', 'assistant', 'system', 'tool'][index % 4], kind, text: '' })),
  ],
  attachments: ['image', 'audio', 'video', 'file'].map((kind) => ({
    kind,
    name: 'a',
    mime: 'a/b',
    size: 3,
    alt: 'Loaf',
    origin: 'uploaded',
    url: 'https://social.example/a',
  })),
  quote: { id: 'a'.repeat(26), author, text: 'Bake', url: 'https://social.example/1' },
}
const least = { key: 'k', audience: 'direct', published: 1, permissions, revision: 1, content: { units: [], attachments: [] } }
const whole = {
  ...least,
  content,
  updated: 2,
  expires: 3,
  truncated: true,
  limited: false,
  unlisted: false,
  followersOnly: false,
  mentions: [author],
  url: 'https://social.example/2',
  package: { blob: blobIdOf(new Uint8Array(32)), size: 4096, key: 'A'.repeat(43) },
  needsApproval: ['quote'],
  group: author,
}

it('computes the released digests of a post', () => {
  expect(digestOf(wirePost.parse(least))).toBe('4wwmgzgb4664dalmg2oojtkq2i')
  expect(digestOf(wirePost.parse(whole))).toBe('l5urbmirk5yuuvuwmfcpg42lza')
})

it('computes the released digests of an invite file', () => {
  const parsed = postContent.parse(content)
  expect(fileDigestOf('k', parsed)).toBe('8364f399dc54e0626f64d8d86b625f06535cced8bd775742f3bba9e7e86a5fe9')
  expect(fileDigestOf('k', splitFacts(parsed).content)).toBe('00e318b29989ad94599d3c4fa3e5200e40b5fd08dbcbba622739415cbbfd9e1a')
})

it('signs unknown fields and values as an older release would read them', () => {
  const later = {
    mood: 'glad',
    units: [{ role: 'critic', kind: 'chart', text: 'Rye', colour: 'brown' }],
    attachments: [{ kind: 'model', name: 'a', mime: 'a/b', size: 3, pages: 2 }],
  }
  expect(signedContent(later as never)).toEqual(signedContent(postContent.parse(later)))
  expect(signedPost({ ...whole, rating: 5 } as never)).toEqual(signedPost(whole as never))
})

// A member who passes a post on could forge a field that no signature covers.
it('lists every field of a post as either signed or unsigned', () => {
  const unsigned = ['audience', 'edits', 'extent', 'highlight', 'permissions', 'projects', 'quoteExpires', 'revision']
  expect(new Set(wirePost.keyof().options)).toEqual(new Set([...signedFields.post, ...unsigned]))
  expect(postContent.keyof().options).toEqual(signedFields.content)
  expect(postUnit.keyof().options).toEqual(signedFields.unit)
  expect(postAttachment.keyof().options).toEqual(signedFields.attachment)
})
