import { describe, expect, it } from 'vitest'
import { PUBLIC } from '../vocabulary.ts'
import { readFetched, readPost, rulesOf } from './notes.ts'

const host = 'https://good.example'
const author = `${host}/users/ada`
const note = (fields: object) => ({ id: `${host}/notes/1`, type: 'Note', attributedTo: author, to: [PUBLIC], ...fields })
const read = (fields: object) => readPost(note(fields), author, 0)

describe('the text of an incoming ActivityPub post', () => {
  it.each<[string, object, string]>([
    ['Markdown', { mediaType: 'text/markdown', content: 'One\r\n\r\n- **a**\r\n- b' }, 'One\n\n- **a**\n- b'],
    ['plain text with a tag', { mediaType: 'text/plain', content: '<b>a' }, '\\<b>a'],
    ['only a source', { source: { mediaType: 'text/markdown', content: '**a**' } }, '**a**'],
    ['an article with only an abstract', { type: 'Article', summary: '<p>Short</p>' }, 'Short'],
    [
      'a hashtag only in `tag`',
      { content: 'a #one', tag: ['#One', 'Two'].map((name) => ({ type: 'Hashtag', name })) },
      'a #one\n\n#Two',
    ],
    [
      'an event',
      {
        type: 'Event',
        startTime: '2031-05-17T12:00:00+02:00',
        location: { name: 'Hall', address: { streetAddress: 'Elm Row' } },
      },
      '2031-05-17 12:00 UTC+02:00\n\nHall, Elm Row',
    ],
  ])('is converted to Markdown for the kind of post “%s”', (_name, fields, text) => {
    expect(read(fields).content.comment).toBe(text)
  })

  it('includes the URL of an attached web link, and omits an attached javascript: link', () => {
    const attachment = [`${host}/essay`, 'javascript:alert(1)'].map((href) => ({ type: 'Link', href }))
    const { comment, attachments } = read({ attachment }).content
    expect(comment).toContain(`${host}/essay`)
    expect(comment).not.toContain('javascript')
    expect(attachments).toEqual([])
  })

  it.each([
    ['<spoiler> & more', '<spoiler> & more'],
    ['<p>a &amp; b</p>', 'a & b'],
  ])('has its content warning converted from the summary field “%s” to the plain text “%s”', (summary, warning) => {
    expect(read({ summary }).content.warning).toBe(warning)
  })
})

it.each<[string, object]>([
  ['a Document without a media type', { attachment: { type: 'Document', url: `${host}/a.PNG` } }],
  ['a Link to an image', { attachment: { type: 'Link', href: `${host}/a`, mediaType: 'image/png' } }],
  ['a list of Links', { attachment: { type: 'Document', url: [{ href: `${host}/a`, mediaType: 'image/png' }] } }],
  ['the `image` property', { image: { url: `${host}/a` } }],
  ['an Image post', { type: 'Image', url: [{ href: `${host}/page`, mediaType: 'text/html' }, `${host}/a.jpg`] }],
  ['the text, beside an emoji', { content: `<img src="${host}/a"><img class="emoji" src="${host}/b">` }],
  ['the text and an attachment alike', { content: `<img src="${host}/a.png">`, attachment: `${host}/a.png` }],
])('extracts exactly one image attachment from an ActivityPub post with an image in this form: %s', (_name, fields) => {
  expect(read(fields).content.attachments.map(({ kind }) => kind)).toEqual(['image'])
})

it('treats a post as public if “to” lists Public and as unlisted if “cc” does, even after 150 other recipients', () => {
  const others = Array.from({ length: 150 }, (_, n) => `${host}/users/${n}`)
  expect(read({ to: [...others, 'as:Public'] })).not.toHaveProperty('unlisted')
  expect(read({ to: others, cc: [...others, PUBLIC] })).toMatchObject({ audience: 'public', unlisted: true })
  expect(read({ to: others }).audience).toBe('direct')
})

it('takes the Person as the author of an ActivityPub video that is attributed to both a Group and a Person', () => {
  const attributedTo = [
    { type: 'Group', id: `${host}/channel` },
    { type: 'Person', id: author },
  ]
  expect(readFetched(note({ type: 'Video', attributedTo }), 0).post.author).toBe(author)
})

describe('replying to a remote post', () => {
  const me = 'https://other.example/me'
  const only = (id: string, rule = 'automaticApproval') => ({ interactionPolicy: { canReply: { [rule]: [id] } } })
  it.each<[string, object, string[], boolean]>([
    ['there is no rule for replies', { interactionPolicy: { canQuote: {} } }, [me], true],
    ['only the author may', only(author), [me], false],
    ['only the author may, but mentions the viewer', { ...only(author), cc: me }, [me], true],
    ['followers may, and the viewer follows', only(`${author}/followers`, 'always'), [me, `${author}/followers`], true],
    ['followers may, and the viewer does not follow', only(`${author}/followers`), [me], false],
    ['anyone may after approval', only(PUBLIC, 'manualApproval'), [me], true],
    ['comments are off', { commentsEnabled: false }, [me], false],
  ])('is allowed only if the post’s reply policy permits the viewer to reply (case: %s)', (_name, fields, viewer, allowed) => {
    expect(rulesOf(note(fields), viewer).permissions).toMatchObject({ comment: allowed, react: true })
  })
})

it.each(['Vec<T> & co', 'Vec<\u2060T> & co', 'Vec<T> &amp; co', '<p>Vec&lt;T&gt; &amp; co</p>'])(
  'keeps the type parameter in the warning %s',
  (summary) => {
    expect(read({ summary }).content.warning).toBe('Vec<T> & co')
  },
)

it('keeps a picture’s description of 5,000 characters, and marks a longer one as cut', () => {
  const altOf = (name: string) => read({ attachment: { url: 'https://good.example/a.png', name } }).content.attachments[0]?.alt
  expect(altOf('a'.repeat(5000))).toBe('a'.repeat(5000))
  expect(altOf('a'.repeat(5001))).toBe(`${'a'.repeat(4999)}…`)
})
